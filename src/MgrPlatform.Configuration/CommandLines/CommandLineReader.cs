namespace MgrPlatform.Configuration.CommandLines;

/// <summary>Reads one command line from left to right. It loads the option tables only for a <c>--NAME</c> that is not a flag.</summary>
internal sealed class CommandLineReader(IReadOnlyList<string> args, IReadOnlyList<CommandLineFlag> flags, bool hasCommand)
{
    private const string DefaultPrefix = "default_";
    private const string NegationPrefix = "no_";

    private readonly List<CommandLineArgument> _arguments = [];
    private readonly List<string> _words = [];
    private int _next;

    private bool IsInCommand => hasCommand && _words.Count > 0;

    public CephCommandLine Read()
    {
        var isInjecting = false; // The options after "injectargs" are meant for the daemon that receives the command.
        while (_next < args.Count)
        {
            var start = _next++;
            var word = args[start];
            if (word == "--")
            {
                _words.AddRange(args.Skip(_next));
                break;
            }

            if ((ReadFlag(word) ?? (isInjecting ? null : ReadOption(word))) is { } argument)
            {
                string[] typed = _next - start == 1 ? [word] : [word, args[start + 1]];
                _arguments.Add(argument with { Typed = typed, Position = _words.Count });
            }
            else
            {
                _words.Add(word);
                isInjecting |= hasCommand && word == "injectargs";
            }
        }

        return new CephCommandLine(_arguments, _words);
    }

    /// <summary>Splits <c>--format=json</c>, <c>-f=json</c> and <c>-fjson</c>.</summary>
    private static (string Spelling, string? Value) Split(string word)
    {
        if (word[1] != '-')
        {
            return word.Length == 2 ? (word, null) : (word[..2], word[(word[2] == '=' ? 3 : 2)..]);
        }

        var equals = word.IndexOf('=', StringComparison.Ordinal);
        return equals < 0 ? (word, null) : (word[..equals], word[(equals + 1)..]);
    }

    private static bool RemovePrefix(ref string name, string prefix)
    {
        if (!name.StartsWith(prefix, StringComparison.Ordinal) || OptionSchema.FindInAnyRelease(name) is not null)
        {
            return false;
        }

        name = name[prefix.Length..];
        return true;
    }

    private static CommandLineArgument Validate(CommandLineArgument argument, ConfigOption? option, string spelling)
    {
        // Addresses and strings are validated by the code that uses them, which accepts more forms than the table's type.
        if (option is not { Type: "bool" or "int" or "uint" or "float" or "size" or "secs" or "millisecs" or "uuid" }
            || (option.Type == "uuid" && argument.Value.Length == 0))
        {
            return argument;
        }

        if (!ConfigValue.TryParse(option, argument.Value, out var normal, out var error))
        {
            return argument with { Problem = $"{spelling}: {error}" };
        }

        return option.Type == "float" ? argument : argument with { Value = normal }; // A normalized float has only six decimals.
    }

    private static CommandLineArgument WithoutValue(ArgumentKind kind, string name, string spelling) =>
        new(kind, name, "") { Problem = $"{spelling} needs a value" };

    private CommandLineArgument? ReadFlag(string word)
    {
        if (word is not ['-', _, ..])
        {
            return null;
        }

        var (spelling, attached) = Split(word);
        if (FindFlag(spelling) is not { } flag)
        {
            return null;
        }

        if (!flag.TakesValue)
        {
            var isOtherWord = attached is not null && spelling.Length == 2; // "-ssl" is not "-s".
            return isOtherWord ? null : new CommandLineArgument(ArgumentKind.Flag, flag.Name, "");
        }

        var kind = flag.IsOption ? ArgumentKind.Option : ArgumentKind.Flag;
        var name = flag.IsOption ? OptionName.Normalize(flag.Name) : flag.Name;
        return (attached ?? TakeValue()) is { } value ? new CommandLineArgument(kind, name, value) : WithoutValue(kind, name, spelling);
    }

    private CommandLineFlag? FindFlag(string spelling)
    {
        // In a command, "--out_file" is the command's own argument, as in Ceph's CLI.
        var wanted = IsInCommand ? spelling : spelling.Replace('_', '-');
        foreach (var flag in flags)
        {
            if (flag.Matches(wanted) && !(flag.IsOnlyBeforeCommand && (IsInCommand || !hasCommand)))
            {
                return flag;
            }
        }

        return null;
    }

    private CommandLineArgument? ReadOption(string word)
    {
        if (word is not ['-', '-', not '=', ..])
        {
            return null;
        }

        var (spelling, value) = Split(word);
        if (spelling.Contains(' ', StringComparison.Ordinal))
        {
            return null;
        }

        var name = OptionName.Normalize(spelling[2..]);
        var kind = RemovePrefix(ref name, DefaultPrefix) ? ArgumentKind.Default : ArgumentKind.Option;
        var isNegated = value is null && RemovePrefix(ref name, NegationPrefix);
        var option = OptionSchema.FindInAnyRelease(name);
        var acceptsUnknown = !hasCommand || (!IsInCommand && value is not null);
        if (option is null ? !acceptsUnknown : isNegated && option.Type != "bool")
        {
            return null;
        }

        value ??= isNegated ? "false"
            : option is null ? TakeValue() ?? "true"
            : option.Type == "bool" ? TakeBoolean() ?? "true"
            : TakeValue();
        return value is null ? WithoutValue(kind, name, spelling) : Validate(new CommandLineArgument(kind, name, value), option, spelling);
    }

    /// <summary>Takes the next word unless it looks like another option. A negative number and <c>-</c> are values.</summary>
    private string? TakeValue() => _next < args.Count && args[_next] is not ['-', < '0' or > '9', ..] ? args[_next++] : null;

    private string? TakeBoolean() => _next < args.Count && IsBoolean(args[_next]) ? args[_next++] : null;

    // In a command, any other number is more likely to be one of its arguments.
    private bool IsBoolean(string word) =>
        !hasCommand ? word is not ['-', ..] : word is "0" or "1" || bool.TryParse(word, out _);
}
