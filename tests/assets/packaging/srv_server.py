"""srv_server.py FILE: a DNS server on 127.0.0.1 that replies to every query with an SRV record for localhost and the port in FILE."""
import socket
import struct
import sys
from pathlib import Path

SRV, INTERNET = 33, 1
NAME_OF_QUESTION = 0xC00C

with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as server:
    server.bind(('127.0.0.1', 53))
    while True:
        query, client = server.recvfrom(512)
        header = query[:2] + struct.pack('>5H', 0x8180, 1, 1, 0, 0)
        question = query[12:query.index(b'\0', 12) + 5]
        data = struct.pack('>3H', 0, 0, int(Path(sys.argv[1]).read_text())) + b'\x09localhost\0'
        record = struct.pack('>3HIH', NAME_OF_QUESTION, SRV, INTERNET, 0, len(data)) + data
        server.sendto(header + question + record, client)
