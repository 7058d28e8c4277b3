data: generated:train=120,test=40,size=8,classes=2
layout: ledger
parties: 3
rounds: 1
rule: mean
