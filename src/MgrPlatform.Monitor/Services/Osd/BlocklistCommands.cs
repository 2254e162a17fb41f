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
internal sealed class BlocklistCommands(OsdMapService service)
{
    private const double MaxExpiry = 100d * 365 * 24 * 3600;
    private const int MaxIPv4Prefix = 32;
    private const int MaxIPv6Prefix = 128;

    public static IReadOnlyList<MonitorCommand> Of(OsdMapService service)
    {
        var handlers = new BlocklistCommands(service);
        return new CommandHandlers()
            .Write("osd blocklist", call => handlers.Change(call, "blocklistop"))
            .Write("osd blacklist", call => handlers.Change(call, "blacklistop"))
            .Write("osd blocklist clear", handlers.Clear)
            .Write("osd blacklist clear", handlers.Clear)
            .Commands;
    }

    private PendingOsdMap Pending => service.Pending;

    private CommandOutcome Change(CommandCall call, string operationName)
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

        if (call.Arguments.String(operationName) == "add")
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

            return isRange
                ? Add(call, address, Pending.NewRangeBlocklist, Pending.OldRangeBlocklist, Pending.Current.Daemons.RangeBlocklist)
                : Add(call, address, Pending.NewBlocklist, Pending.OldBlocklist, Pending.Current.Daemons.Blocklist);
        }

        return isRange
            ? Remove(address, Pending.NewRangeBlocklist, Pending.OldRangeBlocklist, Pending.Current.Daemons.RangeBlocklist)
            : Remove(address, Pending.NewBlocklist, Pending.OldBlocklist, Pending.Current.Daemons.Blocklist);
    }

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

    private CommandOutcome Add(
        CommandCall call,
        EntityAddress address,
        SortedDictionary<EntityAddress, UTime> added,
        SortedSet<EntityAddress> removed,
        IReadOnlyDictionary<EntityAddress, UTime> current)
    {
        var seconds = call.Arguments.FindReal("expire") ?? service.Options.BlocklistExpiry.TotalSeconds;
        if (seconds is < 0 or > MaxExpiry)
        {
            throw new CommandException(Errno.Invalid, "bad or missing field 'expire'");
        }

        var until = UTime.From(service.Context.Now.ToDateTimeOffset() + TimeSpan.FromSeconds(seconds));
        var wasRemoved = removed.Remove(address);
        if (!wasRemoved && FindExpiry(address, added, current) is { } known && known >= until)
        {
            // The caller that requested the longer expiry still relies on it. Use "rm" to unblock the client.
            return CommandOutcome.Reply(CommandResult.FromStatus($"{address} is already blocklisted until {known}"));
        }

        added[address] = until;
        return CommandOutcome.AfterCommit($"blocklisting {address} until {until} ({NumberFormat.Number(seconds)} sec)");
    }

    private UTime? FindExpiry(
        EntityAddress address, SortedDictionary<EntityAddress, UTime> added, IReadOnlyDictionary<EntityAddress, UTime> current)
    {
        if (added.TryGetValue(address, out var pending))
        {
            return pending;
        }

        return current.TryGetValue(address, out var inMap) ? service.BlocklistExtensions.ExpiryOf(address, inMap) : null;
    }

    private static CommandOutcome Remove(
        EntityAddress address,
        SortedDictionary<EntityAddress, UTime> added,
        SortedSet<EntityAddress> removed,
        IReadOnlyDictionary<EntityAddress, UTime> current)
    {
        var isNew = added.Remove(address);
        if (current.ContainsKey(address))
        {
            removed.Add(address);
        }
        else if (!isNew)
        {
            return CommandOutcome.Reply(CommandResult.FromStatus($"{address} isn't blocklisted"));
        }

        return CommandOutcome.AfterCommit($"un-blocklisting {address}");
    }

    private CommandOutcome Clear(CommandCall call)
    {
        Pending.NewBlocklist.Clear();
        Pending.NewRangeBlocklist.Clear();
        Pending.OldBlocklist.UnionWith(Pending.Current.Daemons.Blocklist.Keys);
        Pending.OldRangeBlocklist.UnionWith(Pending.Current.Daemons.RangeBlocklist.Keys);
        return CommandOutcome.AfterCommit(" removed all blocklist entries");
    }
}
