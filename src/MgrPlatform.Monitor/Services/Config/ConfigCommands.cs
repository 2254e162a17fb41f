using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Mgr;

namespace MgrPlatform.Monitor.Services.Config;

/// <summary>The commands that change options.</summary>
internal static class ConfigCommands
{
    public static IReadOnlyList<MonitorCommand> Of(ConfigService config) => new CommandHandlers()
        .Write("config set", call => Set(config, call))
        .Write("config rm", call => Remove(config, call))
        .Write("config reset", call => Reset(config, call))
        .Write("config assimilate-conf", call => Assimilate(config, call))
        .Commands;

    private static CommandOutcome Set(ConfigService config, CommandCall call)
    {
        var who = Who(call);
        var name = call.Arguments.String("name").Trim().Replace(' ', '_');
        var text = call.Arguments.String("value");
        if (!config.CanChange)
        {
            return CommandOutcome.Retry;
        }

        var value = text;
        if (!call.Arguments.Flag("force"))
        {
            var managers = config.Context.Service<MgrService>().Map;
            var option = ConfigSchema.Find(name, managers, config.Context.Release)
                ?? throw new CommandException(Errno.Invalid, $"unrecognized config option '{name}'{ConfigSchema.Hint(name, managers)}");
            if (ConfigSchema.IsLocal(name))
            {
                throw new CommandException(Errno.Invalid, $"{name} is special and cannot be stored by the mon");
            }

            if (!ConfigValue.TryParse(option, text, out value, out var error))
            {
                throw new CommandException(
                    error == ConfigValue.WrongLevel ? Errno.OutOfRange : Errno.Invalid, $"error parsing value: {error}");
            }
        }

        if (config.FindPending(who, name) == value)
        {
            return CommandOutcome.Reply(CommandResult.Done); // The value is unchanged, so no history version is created.
        }

        config.Set(who, name, value, Author(call));
        return CommandOutcome.AfterCommit(CommandResult.Done);
    }

    /// <summary>The author to record in the history: a daemon's name, or empty for a client.</summary>
    internal static string Author(CommandCall call) =>
        call.Session.Name.Type == Wire.Primitives.EntityType.Client ? "" : call.Session.Name.ToString();

    private static CommandOutcome Remove(ConfigService config, CommandCall call)
    {
        var name = call.Arguments.String("name").Trim().Replace(' ', '_');

        // Earlier releases stored a target without trimming its spaces, and such an entry must remain removable.
        var typed = ConfigEntry.SplitWho(call.Arguments.String("who"));
        var who = config.Find(typed.Section, typed.Mask, name)?.Who ?? Who(call);
        if (!config.CanChange)
        {
            return CommandOutcome.Retry;
        }

        if (config.FindPending(who, name) is null)
        {
            return CommandOutcome.Reply(CommandResult.Done);
        }

        config.Set(who, name, null, "");
        return CommandOutcome.AfterCommit(CommandResult.Done);
    }

    private static CommandOutcome Reset(ConfigService config, CommandCall call)
    {
        // The history does not have the pending changes yet, and they must be undone too.
        if (!config.CanChange || config.HasPendingChanges)
        {
            return CommandOutcome.Retry;
        }

        var number = (ulong)Math.Max(0, call.Arguments.Integer("num"));
        if (number > config.LastCommitted)
        {
            throw new CommandException(Errno.Invalid, $"last version is {config.LastCommitted}");
        }

        // Walk the history from newest to oldest. Each option ends up with the value that it had at the requested version.
        var wanted = new SortedDictionary<string, string?>(StringComparer.Ordinal);
        foreach (var version in config.History(int.MaxValue).TakeWhile(version => version.Version > number))
        {
            foreach (var change in version.Changes)
            {
                wanted[change.Key] = change.Before;
            }
        }

        foreach (var (key, value) in wanted)
        {
            var entry = ConfigEntry.FromStore("config/" + key, value ?? "");
            if (entry is not null && config.Find(entry.Section, entry.Mask, entry.Name)?.Value != value)
            {
                config.Set(entry.Who, entry.Name, value, "");
            }
        }

        return wanted.Count == 0 ? CommandOutcome.Reply(CommandResult.Done) : CommandOutcome.AfterCommit(CommandResult.Done);
    }

    // Stores the options of a ceph.conf, and returns the rest: those that cannot be stored or are stored with another value.
    private static CommandOutcome Assimilate(ConfigService config, CommandCall call)
    {
        if (!config.CanChange)
        {
            return CommandOutcome.Retry;
        }

        SortedDictionary<string, SortedDictionary<string, string>> sections;
        try
        {
            sections = ConfigText.Parse(call.Input.Span);
        }
        catch (FormatException error)
        {
            throw new CommandException(Errno.Invalid, error.Message);
        }

        var modules = config.Context.Service<MgrService>().Map;
        var rest = new SortedDictionary<string, SortedDictionary<string, string>>(StringComparer.Ordinal);
        var isChanged = false;
        foreach (var (section, options) in sections)
        {
            foreach (var (name, text) in options)
            {
                var value = "";
                var canStore = ConfigEntry.TryParseWho(section, out _, out _) && !ConfigSchema.IsLocal(name)
                    && ConfigSchema.Find(name, modules) is { } option && ConfigValue.TryParse(option, text, out value, out _);
                var stored = canStore ? config.FindPending(section, name) : null;
                if (!canStore || (stored is not null && stored != value))
                {
                    rest.TryAdd(section, new SortedDictionary<string, string>(StringComparer.Ordinal));
                    rest[section][name] = text;
                }
                else if (stored is null)
                {
                    config.Set(section, name, value, "");
                    isChanged = true;
                }
            }
        }

        var result = CommandResult.Success(ConfigText.Write(rest));
        return isChanged ? CommandOutcome.AfterCommit(result) : CommandOutcome.Reply(result);
    }

    private static string Who(CommandCall call)
    {
        var who = string.Join('/', call.Arguments.String("who").Split('/', StringSplitOptions.TrimEntries));
        return ConfigEntry.TryParseWho(who, out _, out _)
            ? who
            : throw new CommandException(Errno.Invalid, $"unrecognized config target '{who}'");
    }
}
