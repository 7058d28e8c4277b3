"""The version of the protocol between this package and the program demofl. Both must have the same."""

VERSION = 2
