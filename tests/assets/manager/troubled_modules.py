"""Reads the output of 'module ls -f json', and prints the name and state of each enabled module that is not running."""
import json
import sys

for module in json.load(sys.stdin):
    if module['state'] not in ('running', 'disabled'):
        print(module['name'], module['state'])
