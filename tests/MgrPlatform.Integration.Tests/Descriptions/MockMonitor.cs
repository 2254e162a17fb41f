using MgrPlatform.Snapshots;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Maps.Service;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Messages.Fs;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Integration.Tests.Descriptions;

/// <summary>As much of a monitor as a manager and a sidecar need to run one module. The newest manager is the active one.</summary>
internal sealed class MockMonitor(string module) : MockDaemon(EntityType.Monitor)
{
    private readonly OsdMap _osdMap = SnapshotReader.Read(RepositoryFolder.File("tests/assets/snapshots/format-1.snapshot")).OsdMap;
    private volatile MgrMap _mgrMap = new() { Epoch = 1, Modules = [module], Available = true };
    private volatile FsMap _fsMap = new() { Epoch = 1 };
    private int _electionEpoch = 2;

    private MMgrDigest Digest => new($$"""{"election_epoch":{{_electionEpoch}}}""", """{"status":"HEALTH_OK","checks":{}}""");

    private MMonMap MonMap => new(new MonMap
    {
        Fsid = _osdMap.Client.Fsid,
        Epoch = 1,
        Ranks = ["a"],
        Monitors = new Dictionary<string, MonInfo> { ["a"] = new() { Name = "a", Addresses = Addresses } },
    });

    /// <summary>A monitor of another release becomes the leader, and the sessions stay open.</summary>
    public void Elect(params string[] signatures)
    {
        Signatures = signatures;
        _electionEpoch += 2;
        Publish(Digest);
    }

    /// <summary>Adds an MDS, or gives it a new global ID as a restart does.</summary>
    public void Boot(string name, MockDaemon mds)
    {
        var booted = new MdsInfo { Gid = _fsMap.Epoch, Name = name, Addresses = mds.Addresses, State = MdsState.Standby };
        var daemons = _fsMap.Standbys.Values.Where(known => known.Name != name).Append(booted).ToList();
        _fsMap = _fsMap with
        {
            Epoch = _fsMap.Epoch + 1,
            Standbys = daemons.ToDictionary(static daemon => daemon.Gid),
            StandbyEpochs = daemons.ToDictionary(static daemon => daemon.Gid, static _ => 1u),
        };
        Publish(new MFSMap(_fsMap.Epoch, _fsMap));
    }

    protected override IEnumerable<Message> Handle(Message message)
    {
        if (message is MMgrBeacon beacon && beacon.Gid > _mgrMap.ActiveGid)
        {
            _mgrMap = _mgrMap with { Epoch = _mgrMap.Epoch + 1, ActiveGid = beacon.Gid, ActiveName = beacon.Name };
            Publish(new MMgrMap(_mgrMap));
        }

        return message switch
        {
            MMonGetMap => [MonMap],
            MMonSubscribe subscribe => subscribe.Wanted.Keys.Select(FindMap).OfType<Message>(),
            MMonGetVersion request => [new MMonGetVersionReply(request.Handle, EpochOf(request.What), 1)],
            MMonCommand command => [new MMonCommandAck(0, 0, "", command.Command) { Data = Execute(command.Command[0]) }],
            MLog log => [new MLogAck(_osdMap.Client.Fsid, log.Entries[^1].Sequence, log.Entries[^1].Channel)],
            _ => [],
        };
    }

    protected override string? FindOutput(string prefix) => prefix.Split(' ') switch
    {
        ["mgr", "stat"] => $$"""{"epoch":{{_mgrMap.Epoch}}}""",
        ["mon", "metadata"] => """
            [{"name":"a","ceph_version":"ceph version 20.2.4 (0) tentacle (stable)","mgrp_fencing":"term"}]
            """,
        [_, "metadata"] => "[]",
        ["config-key" or "config", ..] => "{}",
        _ => null,
    };

    private uint EpochOf(string map) => map switch
    {
        "osdmap" => _osdMap.Epoch,
        "mgrmap" => _mgrMap.Epoch,
        "fsmap" => _fsMap.Epoch,
        _ => 1,
    };

    private Message? FindMap(string name) => name switch
    {
        "monmap" => MonMap,
        "mgrmap" => new MMgrMap(_mgrMap),
        "fsmap" => new MFSMap(_fsMap.Epoch, _fsMap),
        "servicemap" => new MServiceMap(new ServiceMap(1, default, new Dictionary<string, Service>())),
        "mgrdigest" => Digest,
        "config" => new MConfig(new Dictionary<string, string>()),
        ['k', 'v', ':', .. var prefix] => new MKVData(1, prefix, Incremental: false, new Dictionary<string, byte[]?>()),
        "osdmap" => new MOSDMap(
            _osdMap.Client.Fsid,
            new Dictionary<uint, byte[]>(),
            new Dictionary<uint, byte[]> { [_osdMap.Epoch] = WireWriter.Encode(_osdMap) },
            _osdMap.Epoch,
            _osdMap.Epoch,
            new Dictionary<long, SnapInterval[]>()),
        _ => null,
    };
}
