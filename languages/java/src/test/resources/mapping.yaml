run: [{ image: example.com/shop, command: [sh] }]
