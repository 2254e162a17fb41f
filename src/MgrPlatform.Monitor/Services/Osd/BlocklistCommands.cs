using System.Net;
using System.Net.Sockets;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Osd.Texts;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Commands that blocklist clients. Callers rely on them to mount a blocklisted node's volumes elsewhere, so an entry that would match no
/// client is rejected.
/// </summary>
internal sealed class BlocklistCommands(OsdMapWriter writer)
{
    private const double MaxExpiry = 100d * 365 * 24 * 3600;
    private const int MaxIPv4Prefix = 32;
    private const int MaxIPv6Prefix = 128;

    public static IReadOnlyList<MonitorCommand> Of(OsdMapWriter writer)
    {
        var handlers = new BlocklistCommands(writer);
        return new CommandHandlers()
            .Write("osd blocklist", call => handlers.Change(call, IsAdd(call, "blocklistop", "blacklistop")))
            .Write("osd blacklist", call => handlers.Change(call, IsAdd(call, "blacklistop", "blocklistop")))
            .Write("osd blocklist clear", handlers.Clear)
            .Write("osd blacklist clear", handlers.Clear)
            .Commands;
    }

    private PendingOsdMap Pending => writer.Pending;

    private CommandOutcome Change(CommandCall call, bool isAdd)
    {
        var text = call.Arguments.String("addr");
        if (!EntityAddressParser.TryParse(text, EntityAddressType.Any, out EntityAddress? address) || address.EndPoint is null)
        {
            throw new CommandException(Errno.Invalid, $"unable to parse address {text}");
        }

        var isRange = IsRange(call);
        if (isRange)
        {
            address = ToRange(address);
        }
        else
        {
            address = address with { Type = EntityAddressType.Any }; // OSDs look up a client's address without its protocol.
        }

        var list = isRange ? Pending.RangeBlocklist : Pending.Blocklist;
        if (isAdd)
        {
            if (isRange)
            {
                RequireRangeSupport();
            }
            else if (IsNetwork(text, address))
            {
                throw new CommandException(
                    Errno.Invalid,
                    $"{text} is a network and would not block any client: use 'ceph osd blocklist range add {text}'. "
                    + $"To block one client, include its port: {address.ToAddressAndNonce()}");
            }

            return Add(call, address, list);
        }

        return list.Remove(address)
            ? CommandOutcome.AfterCommit($"un-blocklisting {address}")
            : CommandOutcome.Reply(CommandResult.FromStatus($"{address} isn't blocklisted"));
    }

    /// <summary>Ceph accepts either name with either prefix. The prefix's own name wins, because capabilities restrict that one.</summary>
    private static bool IsAdd(CommandCall call, string name, string alias) =>
        (call.Arguments.Find(name) ?? call.Arguments.Find(alias)) switch
        {
            "add" => true,
            "rm" => false,
            _ => throw new CommandException(Errno.Invalid, $"bad or missing field '{name}': expected add or rm"),
        };

    private static bool IsRange(CommandCall call) => call.Arguments.Find("range") switch
    {
        null => false,
        "range" => true,
        _ => throw new CommandException(Errno.Invalid, "Did you mean to specify \"osd blocklist range\"?"),
    };

    private static EntityAddress ToRange(EntityAddress address)
    {
        if (address.EndPoint!.Port != 0 || address.Nonce == 0)
        {
            throw new CommandException(
                Errno.Invalid, $"You specified a range command, but {address} does not parse as a CIDR range, such as 10.0.0.0/24");
        }

        return address.Nonce <= MaxPrefixLength(address)
            ? address with { Type = EntityAddressType.Cidr }
            : throw new CommandException(Errno.Invalid, "Too many bits in range for that protocol!");
    }

    private static int MaxPrefixLength(EntityAddress address) =>
        address.EndPoint!.AddressFamily == AddressFamily.InterNetwork ? MaxIPv4Prefix : MaxIPv6Prefix;

    // Recognizes text such as 10.0.0.0/24. Without a port, a small number after the slash is a prefix length and not a nonce.
    private static bool IsNetwork(string text, EntityAddress address) =>
        address.Nonce > 0 && address.Nonce <= MaxPrefixLength(address)
        && text.Split('/') is [var host, _] && IPAddress.TryParse(host, out _) && !host.Contains("]:", StringComparison.Ordinal);

    // An OSD without the feature ignores range entries, so it would still accept writes from that network.
    private void RequireRangeSupport()
    {
        for (var osd = 0; osd < Pending.MaxOsd; osd++)
        {
            if (Pending.IsUp(osd) && Pending.ExtraInfoOf(osd).Features is var features and not Features.None
                && !features.HasFlag(Features.RangeBlocklist))
            {
                throw new CommandException(
                    Errno.NotSupported,
                    $"osd.{osd} does not support range blocklisting: upgrade it, or blocklist single addresses");
            }
        }
    }

    private CommandOutcome Add(CommandCall call, EntityAddress address, PendingBlocklist list)
    {
        var seconds = call.Arguments.FindReal("expire") ?? writer.Options.BlocklistExpiry.TotalSeconds;
        if (seconds is < 0 or > MaxExpiry)
        {
            throw new CommandException(Errno.Invalid, "bad or missing field 'expire'");
        }

        var until = UTime.From(writer.Context.Now.ToDateTimeOffset() + TimeSpan.FromSeconds(seconds));
        if (list.Block(address, until, writer.BlocklistExtensions) is { } known)
        {
            return CommandOutcome.Reply(CommandResult.FromStatus($"{address} is already blocklisted until {known}"));
        }

        return CommandOutcome.AfterCommit($"blocklisting {address} until {until} ({NumberFormat.Number(seconds)} sec)");
    }

    private CommandOutcome Clear(CommandCall call)
    {
        Pending.Blocklist.Clear();
        Pending.RangeBlocklist.Clear();
        return CommandOutcome.AfterCommit(" removed all blocklist entries");
    }
}
