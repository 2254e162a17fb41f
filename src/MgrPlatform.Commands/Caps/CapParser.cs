namespace MgrPlatform.Commands.Caps;

/// <summary>
/// Reads capabilities for monitors and for managers:
/// <code>
/// caps    = grant { (";" | ",") grant }
/// grant   = "allow" ( "service" s rwx | "command" c [ "with" args ] | "module" m [ "with" args ] rwx | rwx )
///           [ "network" n ] [ "fsname" f ]
///         | [ "allow" ] "profile" p [ args ] [ "network" n ]
/// args    = { arg ("=" v | "prefix" v | "regex" v) }
/// rwx     = "*" | "all" | letters of "rwx"
/// </code>
/// A "=" may replace the space after "service", "command", "module", "profile" and "fsname". Values may be quoted. "module" and
/// the arguments of a profile are valid only in manager caps. "fsname" is valid only in monitor caps, in a grant for all services.
/// </summary>
public ref struct CapParser
{
    private const string WordMarks = "-_./:@+[]%";
    private readonly string _text;
    private readonly bool _isForManager;
    private int _at;

    private CapParser(string text, bool isForManager)
    {
        _text = text;
        _isForManager = isForManager;
    }

    /// <param name="rest">On failure, the text after the last grant that could be parsed.</param>
    public static bool TryParse(string text, bool isForManager, out IReadOnlyList<CapGrant> grants, out string rest)
    {
        var parser = new CapParser(text, isForManager);
        List<CapGrant> found = [];
        grants = found;
        rest = text;
        while (parser.TryGrant(out var grant))
        {
            found.Add(grant);
            parser.SkipBlanks();
            rest = text[parser._at..];
            if (rest.Length == 0)
            {
                return true;
            }

            if (rest[0] is not (';' or ','))
            {
                return false;
            }

            parser._at++;
        }

        return false;
    }

    /// <summary>Converts a command's declared permission, such as <c>rw</c>, to the permissions that a caller needs.</summary>
    public static CapPermissions Needs(string letters) => letters.Aggregate(CapPermissions.None, static (needed, letter) => letter switch
    {
        'r' => needed | CapPermissions.Read,
        'w' => needed | CapPermissions.Write,
        _ => needed | CapPermissions.Execute,
    });

    private bool TryGrant(out CapGrant grant)
    {
        grant = CapGrant.ForService("", CapPermissions.None);
        var isAllow = TryWord("allow");
        if (!(TryWord("profile") ? TryProfile(ref grant) : isAllow && TryAfterAllow(ref grant)))
        {
            return false;
        }

        TakeNetwork(ref grant);
        TakeFilesystem(ref grant);
        return true;
    }

    private bool TryProfile(ref CapGrant grant)
    {
        if (!TryValue(out var profile))
        {
            return false;
        }

        grant = grant with { Profile = profile };
        if (_isForManager)
        {
            TryConstraints(ref grant);
        }

        return true;
    }

    private bool TryAfterAllow(ref CapGrant grant)
    {
        if (TryWord("service"))
        {
            if (!TryValue(out var service) || !TryPermissions(out var permissions))
            {
                return false;
            }

            grant = CapGrant.ForService(service, permissions);
            return true;
        }

        if (TryWord("command"))
        {
            return TryCommand(out grant);
        }

        if (_isForManager && TryWord("module"))
        {
            if (!TryValue(out var module) || (TryWord("with") && !TryConstraints(ref grant)))
            {
                return false;
            }

            grant = grant with { Module = module };
        }

        if (!TryPermissions(out var all))
        {
            return false;
        }

        grant = grant with { Permissions = all };
        return true;
    }

    private bool TryCommand(out CapGrant grant)
    {
        var isNamed = TryValue(out var command);
        grant = CapGrant.ForCommand(command);
        return isNamed && (!TryWord("with") || TryConstraints(ref grant));
    }

    /// <summary>Parses all constraints that follow. Returns false if there is none.</summary>
    private bool TryConstraints(ref CapGrant grant)
    {
        var constraints = new SortedDictionary<string, ArgumentConstraint>(StringComparer.Ordinal);
        var end = _at;
        while (TryConstraint(constraints))
        {
            end = _at;
        }

        _at = end;
        grant = grant with { Constraints = constraints };
        return constraints.Count > 0;
    }

    private bool TryConstraint(SortedDictionary<string, ArgumentConstraint> constraints)
    {
        SkipBlanks();
        if (!TryString(out var name))
        {
            return false;
        }

        SkipBlanks();
        if (_at < _text.Length && _text[_at] == '=')
        {
            _at++;
            SkipBlanks();
            if (!TryString(out var value))
            {
                return false;
            }

            constraints[name] = ArgumentConstraint.Is(value);
            return true;
        }

        var isPrefix = TryWord("prefix");
        if (!isPrefix && !TryWord("regex"))
        {
            return false;
        }

        SkipBlanks();
        if (!TryString(out var pattern))
        {
            return false;
        }

        constraints[name] = isPrefix ? ArgumentConstraint.BeginsWith(pattern) : ArgumentConstraint.Fits(pattern);
        return true;
    }

    // This and TakeFilesystem leave an invalid clause unconsumed, so that TryParse fails on the leftover text.
    private void TakeNetwork(ref CapGrant grant)
    {
        var before = _at;
        if (!TryWord("network"))
        {
            return;
        }

        SkipBlanks();
        if (TryString(out var network))
        {
            grant = grant with { Network = new CapNetwork(network) };
            return;
        }

        _at = before;
    }

    private void TakeFilesystem(ref CapGrant grant)
    {
        var before = _at;
        if (_isForManager || !grant.IsForAllServices || !TryWord("fsname"))
        {
            return;
        }

        if (TryValue(out var name))
        {
            grant = grant with { Filesystem = name };
            return;
        }

        _at = before;
    }

    /// <summary>Parses a keyword's value, which may be preceded by "=".</summary>
    private bool TryValue(out string value)
    {
        SkipBlanks();
        if (_at < _text.Length && _text[_at] == '=')
        {
            _at++;
            SkipBlanks();
        }

        return TryString(out value);
    }

    private bool TryPermissions(out CapPermissions permissions)
    {
        permissions = CapPermissions.None;
        SkipBlanks();
        if (TryWord("all"))
        {
            permissions = CapPermissions.Any;
            return true;
        }

        if (_at < _text.Length && _text[_at] == '*')
        {
            _at++;
            permissions = CapPermissions.Any;
            return true;
        }

        // As in Ceph, the letters must be in this order.
        foreach (var (letter, permission) in (ReadOnlySpan<(char, CapPermissions)>)
            [('r', CapPermissions.Read), ('w', CapPermissions.Write), ('x', CapPermissions.Execute)])
        {
            if (_at < _text.Length && _text[_at] == letter)
            {
                _at++;
                permissions |= permission;
            }
        }

        return permissions != CapPermissions.None;
    }

    private bool TryString(out string value)
    {
        value = "";
        if (_at == _text.Length)
        {
            return false;
        }

        if (_text[_at] is '"' or '\'')
        {
            var end = _text.IndexOf(_text[_at], _at + 1);
            if (end < 0)
            {
                return false;
            }

            value = _text[(_at + 1)..end];
            _at = end + 1;
            return value.Length > 0;
        }

        var start = _at;
        while (_at < _text.Length && IsOfWord(_text[_at]))
        {
            _at++;
        }

        value = _text[start.._at];
        return value.Length > 0;
    }

    private bool TryWord(string word)
    {
        SkipBlanks();
        var end = _at + word.Length;
        if (end > _text.Length || string.CompareOrdinal(_text, _at, word, 0, word.Length) != 0
            || (end < _text.Length && IsOfWord(_text[end])))
        {
            return false;
        }

        _at = end;
        return true;
    }

    private void SkipBlanks()
    {
        while (_at < _text.Length && char.IsWhiteSpace(_text[_at]))
        {
            _at++;
        }
    }

    private static bool IsOfWord(char c) => char.IsAsciiLetterOrDigit(c) || WordMarks.Contains(c, StringComparison.Ordinal);
}
