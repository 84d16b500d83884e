"""Reads an export as other programs do, and prints what is in it as JSON: read_export.py KIND FILE.

Exit code 77: this computer lacks a library. The messages are described here once more, by the field numbers of
Perfetto's and TensorFlow's public .proto files."""
import collections
import csv
import json
import struct
import sys
import xml.etree.ElementTree


def messages(package, described):
    """Classes for messages, each described by "number name type" or "number name type *" if repeated."""
    try:
        from google.protobuf import descriptor_pb2, descriptor_pool, message_factory
    except ImportError:
        sys.exit(77)
    file = descriptor_pb2.FileDescriptorProto(name=package + ".proto", package=package, syntax="proto2")
    Field = descriptor_pb2.FieldDescriptorProto
    for name, fields in described.items():
        message = file.message_type.add(name=name)
        for line in fields:
            number, field, kind, *many = line.split()
            made = message.field.add(name=field, number=int(number), label=3 if many else 1)
            if kind in described:
                made.type, made.type_name = Field.TYPE_MESSAGE, f".{package}.{kind}"
            else:
                made.type = getattr(Field, "TYPE_" + kind.upper())
    pool = descriptor_pool.DescriptorPool()
    pool.Add(file)
    factory = message_factory.MessageFactory(pool)
    return {name: factory.GetPrototype(pool.FindMessageTypeByName(f"{package}.{name}")) for name in described}


def unknown_fields(message):
    """Fields that aren't described, in this message and those in it."""
    count = len(message.UnknownFields())
    for field, value in message.ListFields():
        if field.type == field.TYPE_MESSAGE:
            count += sum(map(unknown_fields, value if field.label == field.LABEL_REPEATED else [value]))
    return count


def perfetto(path):
    made = messages("trace", {
        "Trace": ["1 packet Packet *"],
        "Packet": ["8 timestamp uint64", "10 trusted_packet_sequence_id uint32", "11 track_event Event",
                   "12 interned_data Interned", "13 sequence_flags uint32", "60 track_descriptor Track"],
        "Interned": ["2 event_names Name *", "3 debug_annotation_names Name *"],
        "Name": ["1 iid uint64", "2 name string"],
        "Track": ["1 uuid uint64", "2 name string", "5 parent_uuid uint64", "8 counter Counter",
                  "11 child_ordering int32", "12 sibling_order_rank int32"],
        "Counter": ["3 unit int32"],
        "Event": ["4 debug_annotations Annotation *", "9 type int32", "10 name_iid uint64", "11 track_uuid uint64",
                  "23 name string", "44 double_counter_value double", "47 flow_ids fixed64 *"],
        "Annotation": ["1 name_iid uint64", "4 int_value int64", "5 double_value double"],
    })
    trace = made["Trace"].FromString(open(path, "rb").read())
    names, notes, tracks, events = {}, {}, {}, []
    for packet in trace.packet:
        names.update({name.iid: name.name for name in packet.interned_data.event_names})
        notes.update({name.iid: name.name for name in packet.interned_data.debug_annotation_names})
        if packet.HasField("track_descriptor"):
            tracks[packet.track_descriptor.uuid] = packet.track_descriptor
        if packet.HasField("track_event"):
            events.append((packet.timestamp, packet.track_event))

    def title(uuid):
        track = tracks[uuid]
        return (title(track.parent_uuid) + "/" if track.parent_uuid else "") + track.name

    slices, marks, counters, open_slices, arrows = [], collections.Counter(), {}, {}, {}
    for time, event in sorted(events, key=lambda one: one[0]):
        track = title(event.track_uuid)
        name = event.name if event.HasField("name") else names.get(event.name_iid)
        for flow in event.flow_ids:
            arrows.setdefault(flow, []).append([time, track, name])
        if event.type == 1:
            args = {notes[note.name_iid]: note.int_value for note in event.debug_annotations}
            open_slices.setdefault(track, []).append([track, name, time, args])
        elif event.type == 2:
            begun = open_slices[track].pop()
            slices.append({"track": begun[0], "name": begun[1], "begin": begun[2], "end": time, "args": begun[3]})
        elif event.type == 3:
            marks[track + "/" + name.rstrip("0123456789 ")] += 1
        elif event.type == 4:
            assert tracks[event.track_uuid].HasField("counter"), "Perfetto drops the values of " + track
            counters.setdefault(track, []).append(event.double_counter_value)
    assert not any(open_slices.values()), "slices without an end"
    assert all(len(ends) == 2 for ends in arrows.values()), "arrows without two ends"
    return {"slices": slices, "marks": marks, "counters": counters, "arrows": list(arrows.values()),
            "unknown": unknown_fields(trace)}


def checksum(data):
    value = 0xFFFFFFFF
    for byte in data:
        value ^= byte
        for _ in range(8):
            value = (value >> 1) ^ (0x82F63B78 if value & 1 else 0)
    value ^= 0xFFFFFFFF
    return (((value >> 15) | (value << 17)) + 0xA282EAD8) & 0xFFFFFFFF


def tensorboard(path):
    made = messages("log", {
        "Event": ["1 wall_time double", "2 step int64", "3 file_version string", "5 summary Summary"],
        "Summary": ["1 value Value *"],
        "Value": ["1 tag string", "2 simple_value float", "8 tensor Tensor", "9 metadata Metadata"],
        "Tensor": ["1 dtype int32", "2 tensor_shape Shape", "8 string_val bytes *"],
        "Shape": [],
        "Metadata": ["1 plugin_data Plugin", "4 data_class int32"],
        "Plugin": ["1 plugin_name string", "2 content Hparams"],
        "Hparams": ["3 session_start_info Start", "4 session_end_info End"],
        "Start": ["1 hparams Entry *", "5 start_time_secs double"],
        "End": ["1 status int32", "2 end_time_secs double"],
        "Entry": ["1 key string", "2 value Setting"],
        "Setting": ["2 number_value double", "3 string_value string", "4 bool_value bool"],
    })
    data, scalars, texts, version, unknown = open(path, "rb").read(), {}, {}, "", 0
    hparams = {}
    while data:
        size, sum_of_size = struct.unpack("<QI", data[:12])
        body, (sum_of_body,) = data[12:12 + size], struct.unpack("<I", data[12 + size:16 + size])
        assert checksum(data[:8]) == sum_of_size and checksum(body) == sum_of_body, "wrong checksum"
        data = data[16 + size:]
        event = made["Event"].FromString(body)
        unknown += unknown_fields(event)
        version = version or event.file_version
        for value in event.summary.value:
            plugin = value.metadata.plugin_data
            if plugin.plugin_name == "hparams":
                for entry in plugin.content.session_start_info.hparams:
                    hparams[entry.key] = entry.value.ListFields()[0][1]
            elif value.HasField("tensor"):
                texts[value.tag] = [value.metadata.plugin_data.plugin_name, value.tensor.string_val[0].decode()]
            else:
                scalars.setdefault(value.tag, []).append([event.step, event.wall_time, value.simple_value])
    return {"version": version, "scalars": scalars, "texts": texts, "hparams": hparams, "unknown": unknown}


def table(path):
    with open(path, newline="", encoding="utf-8") as file:
        return {"rows": list(csv.DictReader(file))}


def svg(path):
    texts = ["".join(one.itertext()) for one in xml.etree.ElementTree.parse(path).iter() if one.tag.endswith("}text")]
    return {"texts": texts}


print(json.dumps({"perfetto": perfetto, "tensorboard": tensorboard, "csv": table, "svg": svg}[sys.argv[1]](sys.argv[2])))
