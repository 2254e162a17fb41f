using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Monmap;

/// <summary>The commands that change the monmap: its monitors, and the key types that may authenticate.</summary>
internal static class MonmapChangeCommands
{
    public static IReadOnlyList<MonitorCommand> Of(MonmapService monmap) => new CommandHandlers()
        .Write("mon add", call => Add(monmap, call))
        .Write("mon rm", call => Remove(monmap, call))
        .Write("mon remove", call => Remove(monmap, call))
        .Write("mon set-addrs", call => SetAddresses(monmap, call))
        .Write("mon set-weight", call => SetWeight(monmap, call))
        .Write("mon set_location", call => SetLocation(monmap, call))
        .Write("mon enable-msgr2", call => CommandOutcome.Reply(CommandResult.Done))
        .Write("mon feature set", call => SetFeature(monmap, call.Arguments.String("feature_name")))
        .Write("mon set", call => Set(monmap, call))
        .Write("auth wipe-rotating-service-keys", call => Wipe(monmap, call))
        .Commands;

    private static CommandOutcome Add(MonmapService monmap, CommandCall call)
    {
        if (monmap.AreMembersChanging)
        {
            return CommandOutcome.Retry;
        }

        var name = call.Arguments.String("name");
        var addresses = Addresses(call.Arguments.String("addr"));
        if (monmap.Pending.Monitors.Values.Any(static member => member.Addresses.Addresses.Count > 1))
        {
            addresses = MonitorAddresses.Usual(call.Arguments.String("addr")) ?? addresses;
        }

        var existing = monmap.Pending.Monitors.GetValueOrDefault(name);
        if (existing is not null && existing.Addresses.Equals(addresses))
        {
            return CommandOutcome.AfterCommit(CommandResult.FromStatus($"mon.{name} at {addresses} already exists"));
        }

        if (existing is not null || monmap.Pending.Monitors.Values.Any(monitor => monitor.Addresses.Equals(addresses)))
        {
            var other = existing?.Name ?? monmap.Pending.Monitors.Values.First(monitor => monitor.Addresses.Equals(addresses)).Name;
            throw new CommandException(Errno.Exists, $"mon.{other} already exists at address {monmap.Pending.Monitors[other].Addresses}");
        }

        // Adding the second monitor always breaks the quorum until it starts, so that is allowed. In a larger cluster the operator
        // can avoid it, so an addition that would break the quorum is rejected.
        var members = monmap.Pending.Ranks.Count + 1;
        if (members > 2 && monmap.Context.Quorum.Count <= members / 2)
        {
            throw new CommandException(
                Errno.Busy,
                $"adding mon.{name} would break quorum: {monmap.Context.Quorum.Count} of {members} are not enough; first start or remove "
                + "the monitors that are down; see 'ceph mon stat'");
        }

        var location = ParseLocation(call.Arguments.Strings("location"));
        var map = MonMapEdit.Add(monmap.Pending, name, addresses, monmap.Context.Now);
        monmap.Change(MonMapEdit.Replace(map, map.Monitors[name] with { CrushLocation = location }));
        return CommandOutcome.AfterCommit(CommandResult.FromStatus(
            $"adding mon.{name} at {addresses}" + (members == 2 ? "; there is no quorum until it is started" : "")));
    }

    private static CommandOutcome Remove(MonmapService monmap, CommandCall call)
    {
        if (monmap.AreMembersChanging)
        {
            return CommandOutcome.Retry;
        }

        var name = call.Arguments.String("name");
        if (!monmap.Pending.Monitors.TryGetValue(name, out var monitor))
        {
            return CommandOutcome.AfterCommit(CommandResult.FromStatus($"mon.{name} does not exist or has already been removed"));
        }

        if (monmap.Pending.Ranks.Count == 1)
        {
            throw new CommandException(Errno.Invalid, $"error: refusing removal of last monitor {name}");
        }

        // Ceph allows this, but without a quorum the removal could not be undone. Starting a remaining monitor that has never
        // joined would not restore the quorum either.
        if (!monmap.HasQuorumWithout(name))
        {
            throw new CommandException(
                Errno.Busy,
                $"removing mon.{name} would break quorum; first start or remove the monitors that are down; see 'ceph mon stat'");
        }

        monmap.Change(MonMapEdit.Remove(monmap.Pending, name));
        return CommandOutcome.AfterCommit(CommandResult.FromStatus(
            $"removing mon.{name} at {monitor.Addresses}, there will be {monmap.Pending.Ranks.Count} monitors"));
    }

    private static CommandOutcome SetAddresses(MonmapService monmap, CommandCall call)
    {
        var text = call.Arguments.String("addrs");
        var monitor = Existing(monmap, call);
        if (!EntityAddressParser.TryParse(text, EntityAddressType.Msgr2, out EntityAddressVector? addresses)
            || addresses.Addresses.Count == 0)
        {
            throw new CommandException(Errno.Invalid, $"failed to parse addrs '{text}'");
        }

        CheckReachable(addresses);

        monmap.Change(MonMapEdit.Replace(monmap.Pending, monitor with { Addresses = addresses }));
        return CommandOutcome.AfterCommit(CommandResult.Done);
    }

    private static CommandOutcome SetWeight(MonmapService monmap, CommandCall call)
    {
        var monitor = Existing(monmap, call);
        var weight = call.Arguments.Integer("weight");
        if (weight is < 0 or > ushort.MaxValue)
        {
            throw new CommandException(Errno.Invalid, $"weight {weight} must be between 0 and 65535");
        }

        monmap.Change(MonMapEdit.Replace(monmap.Pending, monitor with { Weight = (ushort)weight }));
        return CommandOutcome.AfterCommit(CommandResult.Done);
    }

    private static CommandOutcome SetLocation(MonmapService monmap, CommandCall call)
    {
        var monitor = Existing(monmap, call);
        var location = ParseLocation(call.Arguments.Strings("args"));
        Refuse.If(location.Count == 0, Errno.Invalid, "give the location as TYPE=NAME, such as datacenter=east");
        monmap.Change(MonMapEdit.Replace(monmap.Pending, monitor with { CrushLocation = location }));
        return CommandOutcome.AfterCommit(CommandResult.Done);
    }

    private static SortedDictionary<string, string> ParseLocation(string[] pairs)
    {
        var location = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var pair in pairs)
        {
            if (pair.Split('=', 2) is not [{ Length: > 0 } type, { Length: > 0 } name])
            {
                throw new CommandException(Errno.Invalid, $"'{pair}' is not a CRUSH location; use TYPE=NAME");
            }

            location[type] = name;
        }

        return location;
    }

    /// <summary>Never changes anything, because the leader sets each feature as soon as all monitors support it.</summary>
    private static CommandOutcome SetFeature(MonmapService monmap, string name) =>
        monmap.Pending.PersistentFeatures.ToNames().Contains(name)
        ? CommandOutcome.AfterCommit($"feature '{name}' is already set")
        : throw new CommandException(Errno.NotFound, $"feature '{name}' is not supported by all monitors; see 'ceph mon feature ls'");

    private static CommandOutcome Set(MonmapService monmap, CommandCall call)
    {
        var auth = monmap.Context.Service<Auth.AuthService>();
        if (!auth.IsWriteable)
        {
            return CommandOutcome.Retry; // The auth service's health checks depend on these settings, and must be committed with them.
        }

        var value = call.Arguments.String("value");
        var changed = call.Arguments.String("name") switch
        {
            "auth_allowed_ciphers" => monmap.Pending with { AuthAllowedCiphers = Ciphers(value) },
            "auth_preferred_cipher" => monmap.Pending with { AuthPreferredCipher = Cipher(value) },
            "auth_service_cipher" => monmap.Pending with { AuthServiceCipher = Cipher(value) },
            var other => throw new CommandException(Errno.Invalid, $"unknown setting '{other}'"),
        };
        if (EndsAes(monmap.Pending, changed))
        {
            Auth.OldCephxPeers.RequireConfirmation(
                call, [.. Auth.OldCephxPeers.Daemons(monmap.Context)], "these daemons lack aes256k, and would stop working");
        }

        monmap.Change(changed);
        auth.OnPolicyChanged();
        return CommandOutcome.AfterCommit(CommandResult.Done);
    }

    private static bool EndsAes(MonMap before, MonMap after)
    {
        const int aes = (int)KeyType.Aes;
        return (before.AuthServiceCipher == aes && after.AuthServiceCipher != aes)
            || (before.AuthAllowedCiphers.Contains(aes) && !after.AuthAllowedCiphers.Contains(aes));
    }

    private static CommandOutcome Wipe(MonmapService monmap, CommandCall call)
    {
        var auth = monmap.Context.Service<Auth.AuthService>();
        if (!auth.IsWriteable)
        {
            return CommandOutcome.Retry;
        }

        Auth.OldCephxPeers.RequireConfirmation(
            call,
            [.. Auth.OldCephxPeers.Daemons(monmap.Context), .. Auth.OldCephxPeers.Clients(monmap.Context, call.Session)],
            "these daemons and clients may not notice the wipe, so their I/O can block until you restart all of them");
        auth.WipeRotatingKeys();
        monmap.Change(monmap.Pending with { AuthEpoch = monmap.Map.Epoch + 1 });
        return CommandOutcome.AfterCommit(CommandResult.FromStatus(
            "wiped rotating service keys! Restart each OSD, MDS and ceph-mgr of a release without aes256k, such as 16.2: "
                + "it refuses new connections until it has the new keys. Then restart the clients of such releases"));
    }

    private static int Cipher(string name) => name.Trim() switch
    {
        "aes" => (int)KeyType.Aes,
        "aes256k" => (int)KeyType.Aes256k,
        _ => throw new CommandException(Errno.Invalid, "(22) Invalid argument"),
    };

    private static IReadOnlyList<int> Ciphers(string names) =>
        names.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries) is { Length: > 0 } parts
            ? [.. parts.Select(Cipher).Distinct().Order()]
            : throw new CommandException(Errno.Invalid, "(22) Invalid argument");

    private static MonInfo Existing(MonmapService monmap, CommandCall call)
    {
        var name = call.Arguments.String("name");
        return monmap.Pending.Monitors.TryGetValue(name, out var monitor)
            ? monitor
            : throw new CommandException(Errno.NotFound, $"mon.{name} does not exist");
    }

    /// <summary>
    /// Parses the address of <c>mon add</c>: a single address, which is v2 unless it names a protocol, or an address vector.
    /// </summary>
    private static EntityAddressVector Addresses(string text)
    {
        var addresses = Parse(text);
        CheckReachable(addresses);
        return addresses;
    }

    /// <summary>
    /// Rejects addresses that peers cannot connect to. Such a monitor would drop out of the quorum, and could break it.
    /// </summary>
    private static void CheckReachable(EntityAddressVector addresses)
    {
        if (addresses.Msgr2?.EndPoint is not { Port: > 0 } end
            || end.Address.Equals(System.Net.IPAddress.Any) || end.Address.Equals(System.Net.IPAddress.IPv6Any))
        {
            throw new CommandException(
                Errno.Invalid,
                $"{addresses} is not a valid monitor address; use v2:IP:PORT with an IP address of the monitor's host");
        }
    }

    private static EntityAddressVector Parse(string text)
    {
        if (!EntityAddressParser.TryParse(text, EntityAddressType.Any, out EntityAddressVector? parsed)
            || parsed.Addresses.Count == 0
            || parsed.Addresses.Any(static address => address.IsBlank))
        {
            throw new CommandException(Errno.Invalid, $"addr {text} does not parse");
        }

        return new EntityAddressVector([
            .. parsed.Addresses.Select(static address => address.Type is EntityAddressType.Msgr2 or EntityAddressType.Legacy
                ? address with { Nonce = 0 }
                : WithPort(address)),
        ]);
    }

    private static EntityAddress WithPort(EntityAddress address) => new(
        EntityAddressType.Msgr2,
        0,
        address.EndPoint!.Port != 0 ? address.EndPoint : new System.Net.IPEndPoint(address.EndPoint.Address, MonitorAddresses.Msgr2Port));
}
