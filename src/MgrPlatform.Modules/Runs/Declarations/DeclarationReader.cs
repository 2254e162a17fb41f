using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Options;
using static MgrPlatform.Modules.Data.Basics.DeclarationFields;

namespace MgrPlatform.Modules.Runs.Declarations;

/// <summary>Reads a module's declarations, which come from outside: each member's kind and size is checked.</summary>
internal static class DeclarationReader
{
    private const int MaximumCommands = 2000;
    private const int MaximumOptions = 1000;
    private const int MaximumNames = 100;
    private const int MaximumWarnings = 100;

    private static readonly string[] KnownNotifyTypes =
    [
        NotifyTypes.MonMap, NotifyTypes.MonStatus, NotifyTypes.OsdMap, NotifyTypes.FsMap,
        NotifyTypes.ServiceMap, NotifyTypes.PgSummary, NotifyTypes.Health, NotifyTypes.ClusterLog,
        NotifyTypes.Command, NotifyTypes.PerfSchemaUpdate,
    ];

    internal static ModuleDeclarations Read(JsonElement json, IEnumerable<DeclarationSection> sections)
    {
        if (json.ValueKind != JsonValueKind.Object)
        {
            throw new FormatException("the declarations are not a JSON object");
        }

        var warnings = Texts(json, "warnings", "", MaximumWarnings).ToBuilder();
        var misspellings = new Misspellings();
        var commands = Objects(json, "commands", MaximumCommands)
            .Select((command, index) => ReadCommand(command, index, misspellings)).ToImmutableArray();
        var options = Objects(json, "options", MaximumOptions)
            .Select((option, index) => ReadOption(option, index, warnings, misspellings)).ToImmutableArray();
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var twice in options.Where(option => !names.Add(option.Name)))
        {
            warnings.Add($"the option '{twice.Name}' is declared twice; the first declaration is used");
        }

        options = [.. options.DistinctBy(static option => option.Name)];
        var types = Texts(json, "notify_types", "", MaximumNames).Distinct().ToList();
        foreach (var unknown in types.Except(KnownNotifyTypes).ToList())
        {
            types.Remove(unknown);
            warnings.Add($"unknown notify type '{unknown}'; valid types are {string.Join(", ", KnownNotifyTypes)}");
        }

        var input = new DeclarationInput(json, options, misspellings);
        var items = sections.SelectMany(section => section.Read(input).Select(item => (section.Name, item))).ToImmutableArray();
        warnings.AddRange(misspellings.Messages);
        warnings.AddRange(new OptionTable("", options).Contradictions());
        var lostCommands = Texts(json, "lost_commands", "", MaximumWarnings);
        warnings.AddRange(lostCommands);
        return new ModuleDeclarations(
            commands, options, [.. types], Flag(json, "can_run", "", true), ModuleText.OneLine(Text(json, "can_run_reason", "", "")),
            Flag(json, "serve", "", false), warnings.ToImmutable())
        {
            RunsAnyway = Flag(json, "runs_anyway", "", false),
            ExportsState = Flag(json, "exports_state", "", false),
            ImportsState = Flag(json, "imports_state", "", false),
            MigratesStore = Flag(json, "migrates_store", "", false),
            HasMounts = Objects(json, "mounts", MaximumCommands).Count > 0,
            ReadOnlyMethods = Texts(json, "read_only_methods", "", MaximumCommands),
            Json = [.. JsonMarshal.GetRawUtf8Value(json)],
            Items = items,
            Notes = Texts(json, "notes", "", MaximumWarnings),
            LostCommands = lostCommands,
            Misspellings = misspellings.Messages,
            IgnoredProperties = [.. misspellings.Ignored],
        };
    }

    private static CommandDeclaration ReadCommand(JsonElement command, int index, Misspellings misspellings)
    {
        var where = $"commands[{index}].";
        var signature = ModuleText.OneLine(Text(command, "cmd", where));
        var permission = Text(command, "perm", where, "rw");
        if (permission != CommandPermission.Everything && (permission.Length is 0 or > 3 || permission.AsSpan().ContainsAnyExcept("rwx")))
        {
            throw new FormatException($"'{where}perm' of '{signature}' is '{permission}'; use r, w, rw, rwx or *");
        }

        var (description, polls) = (Text(command, "desc", where, ""), Flag(command, "poll", where, false));
        var declaration = new CommandDeclaration(signature, description, permission, polls);
        declaration = declaration with { ArgumentHelp = ArgumentHelpReader.Read(command, declaration, where, misspellings) };
        var enforced = misspellings.CheckCommand(command, declaration, Texts(command, "secret_args", where, MaximumNames));

        // Ceph's monitors know only the letters r, w and x, so the manager itself checks for 'allow *'.
        declaration = enforced.Permission == CommandPermission.Everything
            ? declaration with { Permission = "rwx", Traits = CommandTraits.Admin }
            : declaration with { Permission = enforced.Permission };
        return WithSecrets(declaration, enforced.SecretNames);
    }

    /// <summary>A misspelled name fails the load, because the real argument would be logged.</summary>
    private static CommandDeclaration WithSecrets(CommandDeclaration command, ImmutableArray<string> names)
    {
        if (names.IsEmpty)
        {
            return command;
        }

        if (CommandSignature.TryParse(command.Signature, out var signature, out _)
            && names.Except(signature!.Arguments.Select(static argument => argument.Name)).FirstOrDefault() is { } unknown)
        {
            throw new FormatException($"the command '{command.Prefix}' marks '{unknown}' as secret, but has no such argument");
        }

        return command with { SecretNames = names, Flags = command.Flags | CommandFlags.SecretArguments };
    }

    private static OptionDeclaration ReadOption(
        JsonElement option, int index, ImmutableArray<string>.Builder warnings, Misspellings misspellings)
    {
        var where = $"options[{index}].";
        var name = Text(option, "name", where);
        if (!OptionDeclaration.IsValidName(name))
        {
            throw new FormatException($"'{where}name' is '{name}'; use letters, digits and underscores");
        }

        where = $"{where[..^1]} ('{name}').";
        var type = Text(option, "type", where, "str");
        if (!OptionTypes.All.Contains(type))
        {
            // As in Ceph, one of whose own modules has an option of type 'count'.
            var types = string.Join(", ", OptionTypes.All);
            warnings.Add($"'{where}type' is '{type}', which is unknown, so str is used; valid types are {types}");
            type = "str";
        }

        var isSecret = Flag(option, "secret", where, false);
        bool IsReserved() => HostOptions.AddTo([]).Any(reserved => reserved.Name == name);
        if (isSecret && IsReserved())
        {
            throw new FormatException($"the option '{name}' cannot be secret, because the manager uses this name for every module");
        }

        isSecret |= misspellings.CheckOption(option, name) && !IsReserved();
        return new OptionDeclaration(
            name, type, Scalar(option, "default", where), Text(option, "desc", where, ""), Text(option, "long_desc", where, ""),
            Scalar(option, "min", where), Scalar(option, "max", where), Texts(option, "enum_allowed", where, MaximumNames),
            Texts(option, "tags", where, MaximumNames), Texts(option, "see_also", where, MaximumNames),
            Flag(option, "runtime", where, false))
        {
            IsSecret = isSecret,
        };
    }
}
