using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MgrPlatform.Commands;

/// <summary>
/// Matches arguments against one signature, as Ceph's CLI does. It also refuses the lines in which that CLI gives a word to an argument
/// that was probably not meant; docs/operators/cli.md lists them.
/// </summary>
/// <remarks>An instance holds the state of one match, so it can be run only once.</remarks>
internal sealed partial class SignatureMatcher(IReadOnlyList<string> words, CommandSignature signature)
{
    // Confirmation flags that were declared as choices before CephBool existed.
    private static readonly string[] Confirmations =
    [
        "--yes-i-really-mean-it", "--yes-i-really-really-mean-it", "--yes-i-really-really-mean-it-not-faking", "--force",
    ];

    // After a flag, these may be meant as its value. Unlike 'true' and 'false', they are also ordinary values, such as an OSD's ID.
    private static readonly string[] SwitchWords = ["0", "1", "yes", "no", "on", "off"];

    private readonly LinkedList<string> _words = new(words);
    private readonly Dictionary<string, ArgumentDeclaration> _byName =
        signature.Arguments.ToDictionary(static argument => argument.Name.Replace('-', '_'), StringComparer.Ordinal);
    private readonly Dictionary<ArgumentDeclaration, int> _seen = [];
    private readonly JsonObject _command = [];
    private readonly bool _takesDashes = words.Count > 0 && words[0] == "injectargs";
    private string _notTaken = "";
    private string _cephCliRemark = "";
    private int _matched;
    private bool _hasOptionalByPosition;

    /// <summary>The flag without a value that comes directly before the next word.</summary>
    private ArgumentDeclaration? _bareFlag;

    internal SignatureMatch Run()
    {
        for (var i = 0; i < signature.Words.Length; i++)
        {
            if (TakeLiteral(signature.Words[i], isFirst: i == 0) is { } failure)
            {
                return failure;
            }
        }

        foreach (var argument in signature.Arguments)
        {
            if (TakeArgument(argument) is { } failure)
            {
                return failure;
            }
        }

        if (_matched < signature.RequiredCount)
        {
            return SignatureMatch.Fail(MatchOutcome.TooFew, FirstMissing());
        }

        if (_words.First is { } rest)
        {
            var unused = string.Join(", ", _words.Select(static word => $"'{word}'"));
            return Surplus(rest.Value, $"unused arguments: [{unused}]") with { CephCliRemark = _cephCliRemark };
        }

        return new SignatureMatch(MatchOutcome.Fits, _command, "") { HasOptionalByPosition = _hasOptionalByPosition };
    }

    private SignatureMatch? TakeLiteral(string literal, bool isFirst)
    {
        while (true)
        {
            if (!TryNext(out var word))
            {
                // If a later word of the prefix is missing, the count check in Run reports it.
                return isFirst ? SignatureMatch.Fail(MatchOutcome.Missing, $"'{literal}' is missing") : null;
            }

            if (TakeNamed(word, out var failure))
            {
                if (failure is not null)
                {
                    return failure;
                }

                continue;
            }

            if (IsStrayOption(word, isChoice: false))
            {
                return Stray(word);
            }

            if (word != literal)
            {
                return SignatureMatch.Fail(MatchOutcome.OtherWords, $"'{word}' is not '{literal}'");
            }

            _matched++;
            _bareFlag = null;
            _command["prefix"] = _command["prefix"] is { } begun ? $"{begun.GetValue<string>()} {literal}" : literal;
            return null;
        }
    }

    private SignatureMatch? TakeArgument(ArgumentDeclaration argument)
    {
        // Count only the values from here on. Values that were given by name earlier have already been stored.
        _seen[argument] = 0;
        while (argument.IsRepeated || _seen[argument] < argument.Count)
        {
            if (!TryNext(out var word))
            {
                return !argument.IsRequired || IsGiven(argument) ? null
                    : SignatureMatch.Fail(MatchOutcome.Missing, MissingText(argument))
                        with { CephCliError = CephCliRefusal.Missing(argument) };
            }

            if (TakeNamed(word, out var failure))
            {
                if (failure is not null)
                {
                    return failure;
                }

                continue;
            }

            if (IsStrayOption(word, argument.Type == ArgumentType.Choices))
            {
                return Stray(word);
            }

            if (!argument.IsPositional)
            {
                return Surplus(word, $"Unexpected argument '{word}'");
            }

            if (!WordValues.TryRead(argument, word, byName: false, partial: false, out var values, out var error))
            {
                if (argument.IsRequired)
                {
                    return SignatureMatch.Fail(MatchOutcome.Wrong, $"{error} (argument '{argument.Name}')") with
                    {
                        CephCliError = CephCliRefusal.Wrong(argument, word),
                    };
                }

                _notTaken = $"{error} (argument '{argument.Name}')";
                _cephCliRemark = $"{word} not valid:  {CephCliRefusal.Wrong(argument, word) ?? error}\n";
                _words.AddFirst(word);
                return null;
            }

            if (FindAmbiguity(argument, word) is { } ambiguity)
            {
                return SignatureMatch.Fail(MatchOutcome.Wrong, ambiguity);
            }

            _notTaken = _cephCliRemark = "";
            _bareFlag = null;
            _hasOptionalByPosition |= !argument.IsRequired;
            Store(argument, values);
        }

        return null;
    }

    /// <returns>Why an argument must not take this word by position, although it is a valid value; or null.</returns>
    private string? FindAmbiguity(ArgumentDeclaration argument, string word)
    {
        if (argument == _bareFlag)
        {
            return null;
        }

        var isNeeded = argument is { IsRequired: true, Type: not ArgumentType.Bool } && !IsGiven(argument);
        if (_bareFlag is { } flag && (IsTrueOrFalse(word) || (!isNeeded && SwitchWords.Contains(word, StringComparer.OrdinalIgnoreCase))))
        {
            return $"'{word}' after {flag.Option} would go to the argument '{argument.Name}'; {FlagAdvice(flag)}, "
                + $"or put {flag.Option} after '{word}'";
        }

        // The values are not repeated, because they may be secret.
        var replaces = !argument.IsRepeated && _seen[argument] == 0 && _command.ContainsKey(argument.Name);
        return replaces ? $"a word would replace the value of {argument.Option}; put the options after the positional arguments" : null;
    }

    private SignatureMatch Surplus(string word, string cephCliError)
    {
        var advice = _bareFlag is { } flag && IsTrueOrFalse(word) ? $"; {FlagAdvice(flag)}" : "";
        var reason = _notTaken.Length > 0 && advice.Length == 0 ? _notTaken : $"'{word}' is one argument too many";
        return SignatureMatch.Fail(MatchOutcome.Wrong, reason + advice) with { CephCliError = cephCliError + advice };
    }

    private static bool IsTrueOrFalse(string word) => bool.TryParse(word, out _);

    private static string FlagAdvice(ArgumentDeclaration flag) => $"write {flag.Option}=true or {flag.Option}=false";

    private bool IsGiven(ArgumentDeclaration argument) =>
        _command[argument.Name] is { } value && (value is not JsonArray list || list.Count >= argument.Count);

    /// <returns>True if the word was an option of this command. Its value has then been consumed too.</returns>
    private bool TakeNamed(string word, out SignatureMatch? failure)
    {
        failure = null;
        ArgumentDeclaration? argument;
        string value;
        var isBareFlag = false;
        if (Confirmations.Contains(word)
            && _byName.Values.Any(a => a.Type != ArgumentType.Bool && a.Name.Contains('-', StringComparison.Ordinal) && a.Option == word))
        {
            return false; // Ceph's CLI never finds a name with hyphens, so such an argument takes the confirmation as its value.
        }

        if (NameAndValue().Match(word) is { Success: true } both)
        {
            value = both.Groups[2].Value;
            if (!_byName.TryGetValue(both.Groups[1].Value.Replace('-', '_'), out argument))
            {
                return false;
            }
        }
        else if (NameAlone().Match(word) is { Success: true } name
            && _byName.TryGetValue(name.Groups[1].Value.Replace('-', '_'), out argument)
            && (argument.Type == ArgumentType.Bool || _words.First is not null))
        {
            if (name.Length < word.Length)
            {
                // An empty shell variable must not turn a flag on, or make the next word the value.
                failure = SignatureMatch.Fail(MatchOutcome.Wrong, $"there is no value after '{name.Value}='");
                return true;
            }

            value = "true";
            isBareFlag = argument.Type == ArgumentType.Bool;
            if (!isBareFlag)
            {
                TryNext(out value);
            }
        }
        else
        {
            return false;
        }

        _bareFlag = isBareFlag ? argument : null;
        if (WordValues.TryRead(argument, value, byName: true, partial: false, out var values, out var error))
        {
            Store(argument, values);
        }
        else
        {
            failure = SignatureMatch.Fail(MatchOutcome.Wrong, $"{error} (argument '{argument.Name}')")
                with { CephCliError = CephCliRefusal.Wrong(argument, value) };
        }

        return true;
    }

    private void Store(ArgumentDeclaration argument, List<JsonNode> values)
    {
        _matched++;
        var seen = _seen.GetValueOrDefault(argument);
        _seen[argument] = seen + 1;
        if (!argument.IsList)
        {
            _command[argument.Name] = values[0];
            return;
        }

        // If positional values follow named ones, an n=N list is extended, and a list of fixed length starts again.
        var list = (argument.IsRepeated || seen > 0) && _command[argument.Name] is JsonArray begun ? begun : [];
        values.ForEach(value => list.Add(value));
        _command[argument.Name] = list;
    }

    private bool TryNext(out string word)
    {
        word = _words.First?.Value ?? "";
        if (_words.First is null)
        {
            return false;
        }

        _words.RemoveFirst();
        return true;
    }

    // A mistyped option must not become the value of a positional argument.
    private bool IsStrayOption(string word, bool isChoice) =>
        word.StartsWith("--", StringComparison.Ordinal) && !isChoice && !_takesDashes && !Confirmations.Contains(word);

    private SignatureMatch Stray(string word)
    {
        var typed = NameAlone().Match(word).Groups[1].Value.Replace('-', '_');
        var nearest = _byName.Keys.OrderBy(name => EditDistance.Between(typed, name)).FirstOrDefault();
        string hint;
        if (nearest is not null && EditDistance.Between(typed, nearest) is > 0 and <= 2)
        {
            hint = $"; did you mean --{nearest.Replace('_', '-')}?";
        }
        else if (typed.Length > 0 && _byName.ContainsKey(typed))
        {
            hint = "; it needs a value";
        }
        else
        {
            hint = "";
        }

        return SignatureMatch.Fail(MatchOutcome.Wrong, $"unknown option '{word}'{hint}")
            with { CephCliError = $"Unexpected argument '{word}'" };
    }

    private string FirstMissing() => signature.Arguments.FirstOrDefault(a => a.IsRequired && !_command.ContainsKey(a.Name)) is { } missing
        ? MissingText(missing)
        : "not enough arguments";

    private static string MissingText(ArgumentDeclaration argument) =>
        $"the argument '{argument.Name}' ({ArgumentTypeNames.Name(argument.Type)}) is missing";

    [GeneratedRegex("^--([^=]+)=(.+)")]
    private static partial Regex NameAndValue();

    [GeneratedRegex("^--([^=]+)")]
    private static partial Regex NameAlone();
}
