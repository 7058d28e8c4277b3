name: study
servers:
  first: {host: localhost}
sites: [north]
