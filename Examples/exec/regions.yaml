regions: [us-east-1, eu-west-1]
strategy: {preset: postgres-streaming, lag: 5s}
