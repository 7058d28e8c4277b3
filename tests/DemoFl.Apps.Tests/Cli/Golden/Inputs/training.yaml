data: generated:train=120,test=40,size=8,classes=2
model: softmax
parties: 3
rounds: 1
election-window: 50ms
