using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Placement.Assessments;

/// <summary>One command of a script.</summary>
/// <param name="Words">Without a prompt, <c>sudo</c>, <c>ceph</c> and connection options.</param>
/// <param name="NeedsShell">It has a variable, a pipe, a redirection or the like, so its words are not known.</param>
internal sealed record ScriptCommand(int Line, string Text, IReadOnlyList<string> Words, bool NeedsShell);

/// <summary>Splits a shell script into commands. It knows quotes, comments, continued lines and separators, and expands nothing.</summary>
internal sealed class ScriptReader
{
    public const int MaxCommands = 2000;

    private const char NoQuote = '\0';

    private static readonly string[] Launchers = ["$", "sudo", "mgrp", "ceph", "/usr/bin/ceph"];
    private static readonly string[] ConnectionOptions = ["-c", "--conf", "--cluster", "-k", "--keyring", "-n", "--user", "-m", "--dir"];

    private readonly string _script;
    private readonly List<ScriptCommand> _commands = [];
    private readonly List<string> _words = [];
    private StringBuilder? _word;
    private char _quote = NoQuote;
    private bool _needsShell;
    private int _at;
    private int _start;
    private int _line = 1;
    private int _startLine = 1;

    private ScriptReader(string script) => _script = script.TrimStart('\uFEFF').ReplaceLineEndings("\n");

    private char Next => _at + 1 < _script.Length ? _script[_at + 1] : '\n';

    /// <exception cref="ModuleCallException">A quote is not closed, or there are too many commands.</exception>
    public static List<ScriptCommand> Read(string script)
    {
        var reader = new ScriptReader(script);
        for (; reader._at < reader._script.Length; reader._at++)
        {
            reader.ReadCharacter(reader._script[reader._at]);
        }

        if (reader._quote != NoQuote)
        {
            throw new ModuleCallException(-Errno.Invalid, $"line {reader._startLine}: the quote {reader._quote} is not closed");
        }

        reader.EndCommand();
        return reader._commands;
    }

    private void ReadCharacter(char letter)
    {
        if (letter == '\\' && _quote != '\'' && (_quote == NoQuote || Next is '"' or '\\' or '$' or '\n'))
        {
            ReadEscaped();
        }
        else if (_quote != NoQuote)
        {
            ReadQuoted(letter);
        }
        else if (letter == '#' && _word is null)
        {
            EndCommand();
            _at = (_script.IndexOf('\n', _at) is >= 0 and var end ? end : _script.Length) - 1;
        }
        else if (letter is '\n' or ';' || (letter == '&' && Next == '&'))
        {
            EndCommand();
            _at += letter == '&' ? 1 : 0;
            _line += letter == '\n' ? 1 : 0;
        }
        else if (char.IsWhiteSpace(letter))
        {
            EndWord();
        }
        else if (letter is '"' or '\'')
        {
            BeginWord();
            _quote = letter;
        }
        else
        {
            var isPrompt = letter == '$' && _word is null && _words.Count == 0 && char.IsWhiteSpace(Next);
            _needsShell |= !isPrompt && letter is '$' or '`' or '|' or '&' or '<' or '>' or '(' or ')' or '{' or '}';
            BeginWord().Append(letter);
        }
    }

    private void ReadEscaped()
    {
        if (Next == '\n')
        {
            _line++;
        }
        else
        {
            BeginWord().Append(Next);
        }

        _at++;
    }

    private void ReadQuoted(char letter)
    {
        if (letter == _quote)
        {
            _quote = NoQuote;
            return;
        }

        _needsShell |= _quote == '"' && letter is '$' or '`';
        _line += letter == '\n' ? 1 : 0;
        BeginWord().Append(letter);
    }

    private StringBuilder BeginWord()
    {
        if (_word is null && _words.Count == 0)
        {
            _start = _at;
            _startLine = _line;
        }

        return _word ??= new StringBuilder();
    }

    private void EndWord()
    {
        if (_word is not null)
        {
            _words.Add(_word.ToString());
            _word = null;
        }
    }

    private void EndCommand()
    {
        EndWord();
        if (_words.Count == 0)
        {
            return;
        }

        if (_commands.Count == MaxCommands)
        {
            throw new ModuleCallException(-Errno.Invalid, $"the script has more than {MaxCommands} commands; split it");
        }

        var words = _words.SkipWhile(Launchers.Contains).ToList();
        while (words.FindIndex(ConnectionOptions.Contains) is >= 0 and var option)
        {
            words.RemoveRange(option, Math.Min(2, words.Count - option));
        }

        var text = _script[_start..Math.Min(_at, _script.Length)].Replace("\\\n", "", StringComparison.Ordinal).Trim();
        _commands.Add(new ScriptCommand(_startLine, text, words, _needsShell));
        _words.Clear();
        _needsShell = false;
    }
}
