using MgrPlatform.Commands;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Caps;
using MgrPlatform.Monitor.Services.Auth;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Caps;

/// <summary>Capabilities as guides, orchestrators and people write them, each tried on a monitor of 16.2.15.</summary>
public sealed class CapabilityTableTests
{
    [Fact]
    public void Every_capability_is_accepted_or_refused_as_by_Ceph()
    {
        List<string> different = [];
        var rows = File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "commands", "capabilities-16.2.15.tsv"));
        foreach (var row in rows)
        {
            var (service, caps, said) = row.Split('\t') is [var first, var second, var third] ? (first, second, third) : ("", "", row);
            if (Say(service, caps) is var ours && ours != said)
            {
                different.Add($"{service} {caps}: '{ours}', not '{said}'");
            }
        }

        Assert.True(rows.Length > 200);
        Assert.Empty(different);
    }

    [Fact]
    public void The_blocklist_profile_may_blocklist_one_client_but_not_a_whole_host()
    {
        var caps = MonitorCaps.Parse("profile simple-rados-client-with-blocklist");

        Assert.True(caps.Allow(Blocklist("10.0.0.1:0/3710147553")));
        Assert.False(caps.Allow(Blocklist("10.0.0.1")));
    }

    private static CapRequest Blocklist(string address) =>
        new(new EntityName(EntityType.Client, "x"), "osd", "osd blocklist", CapPermissions.Read | CapPermissions.Write, null)
        {
            Arguments = new Dictionary<string, string> { ["blocklistop"] = "add", ["addr"] = address },
        };

    private static string Say(string service, string caps)
    {
        try
        {
            CapsCheck.Check(new Dictionary<string, string> { [service] = caps });
            return "";
        }
        catch (CommandException refused)
        {
            return refused.Message;
        }
    }
}
