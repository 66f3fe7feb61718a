"""Loopback ports that stay with one test while its server is down."""
import socket


def reserve(port=0):
    """A socket that holds the port without listening. Connections to it are refused.

    The kernel gives the port to nobody who asks for a free one, but a server with SO_REUSEADDR can bind it.
    """
    holder = socket.socket()
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    holder.bind(("127.0.0.1", port))
    return holder
