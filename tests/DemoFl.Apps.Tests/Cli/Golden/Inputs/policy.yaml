level: audited
