using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Config;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Tests.Services;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Osd;

namespace MgrPlatform.Plugins.Rebalance.Tests.Safety;

/// <summary>The production OSD map service. Changes collect in one epoch until <see cref="Commit"/>.</summary>
internal sealed class SimulatedMonitor
{
    private readonly LoneLeader _leader = new(static context => [new OsdMapService(context)]);
    private readonly SortedDictionary<int, MonitorSession> _osds = [];
    private readonly MonitorSession _admin;

    public SimulatedMonitor() => _admin = _leader.Connect("client.admin");

    public OsdMap Map => _leader.Service<OsdMapService>().Map;

    /// <summary>The configuration database.</summary>
    public List<ConfigEntry> Options { get; } = [];

    public void Commit() => _leader.Commit();

    public CommandResult Try(string json, byte[]? input = null)
    {
        var arguments = CommandArguments.Parse(json);
        if (arguments.Prefix != "config set")
        {
            return _leader.Command(new CommandCall(_admin, arguments, input), commit: false);
        }

        var entry = new ConfigEntry(arguments.Find("who")!, "", arguments.Find("name")!, arguments.Find("value")!);
        Options.RemoveAll(known => known.Section == entry.Section && known.Name == entry.Name);
        Options.Add(entry);
        return CommandResult.Success("", "");
    }

    /// <summary>Runs an operator's command, which must succeed, and commits it.</summary>
    /// <param name="arguments">An object whose properties are the command's arguments.</param>
    public void Run(string prefix, object arguments, byte[]? input = null)
    {
        var command = JsonSerializer.SerializeToNode(arguments)!;
        command["prefix"] = prefix;
        var result = Try(command.ToJsonString(), input);
        Assert.True(result.IsSuccess, $"{command.ToJsonString()}: {result.Status}");
        Commit();
    }

    /// <summary>The monitor accepts a primary's request from any OSD that is up.</summary>
    public void SendAsOsd(Message message, int? osd = null) =>
        _leader.Send(_osds[osd ?? _osds.Keys.First(Map.IsUp)], commit: false, message);

    public void AddOsd(int osd, double weight, string host, string rack)
    {
        var uuid = new Guid(0, 0, 0, [0, 0, 0, 0, 0, 0, 1, (byte)osd]);
        string[] location = [$"host={host}", $"rack={rack}", "root=default"];
        Run("osd new", new { uuid });
        Run("osd crush create-or-move", new { id = osd, weight, args = location });
        _osds[osd] = _leader.Connect($"osd.{osd}", $"v2:127.0.0.1:{6800 + osd}/1");
        var superblock = new OsdSuperblock
        {
            ClusterFsid = LoneLeader.Fsid,
            WhoAmI = osd,
            OsdFsid = uuid,
            CurrentEpoch = Map.Epoch - 1,
            NewestMap = Map.Epoch - 1,
        };
        var boot = new MOSDBoot
        {
            PaxosVersion = Map.Epoch,
            Superblock = superblock,
            ClusterAddresses = _osds[osd].Addresses,
            Features = Features.Default,
        };
        SendAsOsd(boot, osd);
        Commit();
        Assert.True(Map.IsUp(osd) && Map.IsIn(osd));
    }
}
