"""Asks a server of DemoFl, and one that takes jobs, by Debian's grpcio. Prints what they say in one line.

client.py ADDRESS ADDRESS-OF-JOBS TOKEN MESSAGES [AUTHORITY]
"""

import pathlib
import queue
import sys

import grpc
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

server, jobs, token, messages, *authority = sys.argv[1:]
pool = descriptor_pool.DescriptorPool()
for file in descriptor_pb2.FileDescriptorSet.FromString(pathlib.Path(messages).read_bytes()).file:
    pool.Add(file)


def message(name):
    descriptor = pool.FindMessageTypeByName(name)
    if hasattr(message_factory, "GetMessageClass"):
        return message_factory.GetMessageClass(descriptor)
    return message_factory.MessageFactory(pool).GetPrototype(descriptor)


def connect(address):
    if authority:
        return grpc.secure_channel(address, grpc.ssl_channel_credentials(pathlib.Path(authority[0]).read_bytes()))
    return grpc.insecure_channel(address)


def method(channel, path, kind="unary_unary"):
    described = pool.FindServiceByName(path.split("/")[1]).FindMethodByName(path.split("/")[2])
    request, response = message(described.input_type.full_name), message(described.output_type.full_name)
    call = getattr(channel, kind)(path, request_serializer=request.SerializeToString, response_deserializer=response.FromString)
    return lambda said, **more: call(request(**said) if isinstance(said, dict) else said, timeout=60, **more)


def refusal(channel):
    """Joins with a proof that is none."""
    frame, said = message("demofl.v1.NodeFrame"), queue.SimpleQueue()
    said.put(frame(join={"protocol_version": 2, "incarnation": bytes(16), "credentials": {"name": "mallory", "public_key": bytes(91)}}))
    answers = method(channel, "/demofl.v1.Coordinator/Attend", "stream_stream")(iter(said.get, None))
    assert next(answers).HasField("challenge")
    said.put(frame(proof={"signature": bytes(64)}))
    try:
        next(answers)
    except grpc.RpcError as error:
        said.put(None)
        status = message("google.rpc.Status").FromString(dict(error.trailing_metadata())["grpc-status-details-bin"])
        assert (status.code, status.message) == (error.code().value[0], error.details())
        return status.code, message("google.rpc.ErrorInfo").FromString(status.details[0].value)


with connect(server) as channel, connect(jobs) as desk:
    health = method(channel, "/grpc.health.v1.Health/Check")({})
    status = method(channel, "/demofl.v1.Coordinator/GetStatus")({})
    operator = (("authorization", f"Bearer {token}"), ("demofl-protocol", "2"))
    listed = method(desk, "/demofl.v1.Jobs/List")({}, metadata=operator)
    code, info = refusal(channel)
    print(health.status, status.rounds_wanted, *(job.name for job in listed.jobs), code, info.domain, info.reason)
