using System.Text.RegularExpressions;
using MgrPlatform.Contract;
using MgrPlatform.PluginSdk;
using static MgrPlatform.Placement.Shell.ShellNode;

namespace MgrPlatform.Placement.Shell;

/// <summary>Lists the commands that a script would run, assuming that each succeeds. It runs nothing and evaluates no test.</summary>
internal sealed partial class ScriptReader
{
    public const int MaxCommands = 2000;

    private readonly ShellLimits _limits = new();
    private readonly Dictionary<string, ShellNode> _functions = [];
    private readonly List<ScriptCommand> _commands = [];
    private readonly ShellVariables _variables;
    private readonly Func<ScriptCommand, string?> _outputOf;

    // The variables to restore when the current function returns.
    private List<string> _locals = [];
    private string? _loginHost;
    private ShellNode? _loopTest;
    private bool _isInSubshell;
    private int _count;

    // Whether 'set -e' applies to the current command.
    private bool _exitsOnError;

    private ScriptReader(AssessmentRequest request, Func<ScriptCommand, string?> outputOf)
    {
        _variables = new ShellVariables(request.Variables);
        _outputOf = outputOf;
    }

    /// <param name="outputOf">Returns the output of a command that queries the cluster, or null if it is unknown.</param>
    /// <exception cref="ModuleCallException">The script is not text, has a syntax error, or exceeds a limit.</exception>
    public static List<ScriptCommand> Read(AssessmentRequest request, Func<ScriptCommand, string?> outputOf)
    {
        var reader = new ScriptReader(request, outputOf);

        // A caller may have kept the marks of the files that it decoded. Before "ceph", this invisible character would hide a command.
        var script = request.Script.Replace("\uFEFF", "", StringComparison.Ordinal).ReplaceLineEndings("\n");
        reader.Validate(script);
        reader.Visit(new ShellParser(script, reader._limits, request.HasRootPrompts).Parse(), new ScriptCommand(0, "", []));
        return reader._commands;
    }

    [GeneratedRegex(@"^(?<name>[A-Za-z_]\w*)(?<update>\+|\[[^\]]*\])?=(?<value>.*)", RegexOptions.Singleline)]
    private static partial Regex Assignment();

    [GeneratedRegex(@"[\x00-\x08\x0E-\x1F\uFFFF]")]
    private static partial Regex NotText();

    /// <summary>A command whose purpose is its exit code can go either way.</summary>
    private static bool IsTest(ShellNode node) => node switch
    {
        Simple simple => simple.Words is ["[" or "test" or "grep" or "let" or "false" or "ping" or ['$' or '"', ..], ..]
            or ["systemctl", "is-active" or "status", ..],
        Branch branch => IsTest(branch.Condition) || branch.Then.Exists(IsTest),
        _ => true,
    };

    private static bool Exits(ShellNode node) =>
        node is Simple { Words: ["exit", ..] } or Block { IsSubshell: false, Body: [.., Simple { Words: ["exit", ..] }] };

    /// <summary>The context of a command whose exit code does not become that of the construct around it.</summary>
    private static ScriptCommand IgnoreStatus(ScriptCommand context) => context with { IsLoopTest = false, ExitsOnFailure = false };

    private void Validate(string script)
    {
        if (script.Length > ShellLimits.MaxCharacters)
        {
            throw _limits.Error("the script is larger than 1 MiB; split it");
        }

        if (NotText().Match(script) is { Success: true } found)
        {
            _limits.Line = 1 + script.AsSpan(0, found.Index).Count('\n');
            throw _limits.Error($"the script is not plain text: it has the control character U+{(int)found.Value[0]:X4}");
        }
    }

    private void Visit(List<ShellNode> nodes, ScriptCommand context)
    {
        foreach (var (index, node) in nodes.Index())
        {
            // A command inside a word or behind ssh is shown as the line that it is part of.
            var isNested = context.Words.Count > 0;
            var own = isNested ? context : context with { Line = node.Line, Text = node.Text, PromptHost = node.PromptHost };
            own = index == nodes.Count - 1 ? own : IgnoreStatus(own);
            _limits.Line = own.Line;
            _limits.Enter();
            Visit(node, own);
            _limits.Leave();
        }
    }

    private void Visit(ShellNode node, ScriptCommand context)
    {
        context = context with
        {
            IsLoopTest = ReferenceEquals(node, _loopTest) || (context.IsLoopTest && node is Simple or Block),
            ExitsOnFailure = context.ExitsOnFailure && node is Simple or Block or Branch,
        };
        var uncertain = context with { IsConditional = true };
        switch (node)
        {
            case Simple simple:
                VisitSimple(simple, context);
                break;
            case Pipeline pipeline:
                var filters = pipeline.Parts.Skip(1).Select(static part => part is Simple one ? one with { ReadsInput = true } : part);
                InSubshell(() => Visit(pipeline.Parts[0], context));
                InSubshell(() => Visit([.. filters], context with { IsAuxiliary = true }));
                break;
            case Branch branch:
                VisitBranch(branch, context);
                break;
            case Case choice:
                _ = Expand([choice.Word], context);
                Visit(choice.Branches, uncertain);
                break;
            case ForLoop loop:
                VisitFor(loop, context);
                break;
            case WhileLoop loop:
                var outerTest = _loopTest;
                _loopTest = LoopExit.FindTest(loop);
                var inside = Collect(() => Visit([loop.Condition, .. loop.Body], uncertain));
                _loopTest = outerTest;
                Add(context with { Words = [], Loop = LoopExit.Describe(loop, inside) });
                break;
            case Block { IsSubshell: true } block:
                InSubshell(() => Visit(block.Body, context));
                break;
            case Block block:
                Visit(block.Body, context);
                break;
            case Definition definition:
                _functions[definition.Name] = definition.Body;
                break;
            case Comment:
                var words = node.Text[1..].Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
                _commands.Add(context with { Words = Wrappers.Strip(words, _limits), IsComment = true });
                break;
            default:
                Add(context with { Words = [], Gap = ((Unsupported)node).Reason });
                break;
        }
    }

    private void VisitBranch(Branch branch, ScriptCommand context)
    {
        var uncertain = context with { IsConditional = true };
        var callsFunction = branch.Condition is Simple { Words: [var name, ..] } && _functions.ContainsKey(name);
        var exits = (!_isInSubshell && branch.Else.Exists(Exits)) || (branch.Else.Count == 0 && context.ExitsOnFailure);
        var (first, exitedOnError) = (_commands.Count, _exitsOnError);
        _exitsOnError = false;
        Visit([branch.Condition], context with { ExitsOnFailure = exits });
        _exitsOnError = exitedOnError;

        var required = _commands.Skip(first).Select(static command => command.Guard).OfType<ScriptGuard>();
        var passed = branch.Condition is Branch { Else.Count: > 0 }
            ? context
            : context with { Requires = [.. context.Requires, .. required] };
        Visit(branch.Then, IsTest(branch.Condition) || callsFunction ? uncertain : passed);
        Visit(branch.Else, uncertain);
    }

    private void VisitFor(ForLoop loop, ScriptCommand context)
    {
        var values = Expand(loop.Words, context);
        if (values.Any(UnknownValue.IsIn) && _variables.FindGiven(loop.Variable) is { } given)
        {
            values = given.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        }

        foreach (var value in values)
        {
            _variables.Set(loop.Variable, value);
            Visit(loop.Body, context with { IsConditional = context.IsConditional || UnknownValue.IsIn(value) });
        }
    }

    private void VisitSimple(Simple simple, ScriptCommand context)
    {
        if (Expand(simple.Outputs, context).Any(SystemPaths.Contains))
        {
            Add(context with { Words = [], Gap = "it writes to a device or a system file" });
        }

        var isDeclaration = simple.Words is ["export" or "local" or "readonly" or "declare", ..];
        var command = simple.Words.SkipWhile(static word => Assignment().IsMatch(word)).ToList();
        if (command.Count > 0 && !isDeclaration)
        {
            _ = Expand(simple.Words.SkipLast(command.Count), context);
            Run(Expand(command, context), simple.ReadsInput, context);
            return;
        }

        _locals.AddRange(simple.Words is ["local" or "declare", .. var locals] ? locals.Select(static word => word.Split('=')[0]) : []);
        foreach (var assignment in simple.Words.Select(static word => Assignment().Match(word)).Where(static match => match.Success))
        {
            Assign(assignment, context);
        }
    }

    private void Assign(Match assignment, ScriptCommand context)
    {
        var (name, text) = (assignment.Groups["name"].Value, assignment.Groups["value"].Value);
        var values = text is ['(', .. var items, ')']
            ? Expand(Parse(items, context).SelectMany(static line => (line as Simple)?.Words ?? [UnknownValue.Computed]), context)
            : [CreateExpander(context).ExpandValue(text)];
        _variables.Set(name, context.IsConditional || assignment.Groups["update"].Success ? [UnknownValue.Computed] : values);
        if (name == "IFS")
        {
            Add(context with { Words = [], Gap = "it changes how words are split" });
        }
    }

    private void Run(string[] words, bool readsInput, ScriptCommand context)
    {
        if (words is [var name, .. var arguments] && _functions.TryGetValue(name, out var body))
        {
            Call(body, arguments, context);
            return;
        }

        RunProgram(words, readsInput, context);
    }

    private void RunProgram(string[] words, bool readsInput, ScriptCommand context)
    {
        var command = Wrappers.Strip(words, _limits);
        if (command is ["mgrp", "guard", .. var arguments])
        {
            RunGuard(GuardLine.Parse(arguments), readsInput, context with { Words = command });
            return;
        }

        var (host, script) = command switch
        {
            ["ssh", .. var rest] when Wrappers.ReadSsh(rest) is { } remote => remote,
            ["bash" or "sh", "-c" or "-ec" or "-lc" or "-xc", var text] => (context.RemoteHost, text),
            [] or ["ceph"] => (context.RemoteHost, ""),
            _ => (null, null),
        };
        if (script is null)
        {
            RunBuiltIn(command, context);
            Add(context with { Words = command });
        }
        else if (script.Length > 0)
        {
            InSubshell(() =>
            {
                _variables.Values = [];
                var nodes = Parse(script, context).Select(node => readsInput && node is Simple one ? one with { ReadsInput = true } : node);
                Visit([.. nodes], context with { Words = command, RemoteHost = host });
            });
        }
        else
        {
            _loginHost = readsInput ? _loginHost : host ?? _loginHost;
            Add(context with { Words = ["true"], Gap = readsInput ? "it runs the commands of its input" : null });
        }
    }

    private void RunGuard(GuardLine line, bool readsInput, ScriptCommand context)
    {
        if (line.Change.Length == 0)
        {
            Add(context with { Gap = line.Problem ?? "the line does not contain the whole change that it guards" });
            return;
        }

        _limits.Enter();
        var change = Collect(() => RunProgram(line.Change, false, context with { RemoteHost = line.Host ?? context.RemoteHost }));
        var commands = line.Command.Length > 0 ? Collect(() => RunProgram(line.Command, readsInput, context)) : [];
        var bootId = line.BootIdScript is { } script ? Collect(() => RunProgram(["sh", "-c", script], false, context)) : [];
        _limits.Leave();
        Add(context with { Guard = new ScriptGuard(change, commands, bootId), ExitsOnFailure = context.ExitsOnFailure || _exitsOnError });
    }

    /// <summary>Returns the commands of a construct instead of adding them to the script.</summary>
    private List<ScriptCommand> Collect(Action visit)
    {
        var first = _commands.Count;
        visit();
        var inside = _commands[first..];
        _commands.RemoveRange(first, inside.Count);
        return inside;
    }

    private void RunBuiltIn(string[] words, ScriptCommand context)
    {
        if (words is ["set", [var sign, .. var flags], ..] && (flags.Contains('e') || words.Contains("errexit")))
        {
            _exitsOnError = sign == '-' && !context.IsConditional && !_isInSubshell;
        }

        if (words is ["read" or "unset" or "let", .. var names])
        {
            Array.ForEach(names, name => _variables.Set(name.Split('=', '+', '-')[0], UnknownValue.Computed));
        }

        // In a pasted session, exit leaves a shell, and the procedure continues.
        if (words is ["exit" or "logout"] && !context.IsConditional)
        {
            _loginHost = null;
        }
    }

    private void Call(ShellNode body, string[] arguments, ScriptCommand context)
    {
        var (outer, outerLocals) = (_variables.Values, _locals);
        _locals = [ShellVariables.Arguments];
        _variables.Values = outer.SetItem(ShellVariables.Arguments, arguments);
        if (body is Block { Body: [.. var rest, Simple { Words: ["return", ..] }] })
        {
            Visit(rest, IgnoreStatus(context));
        }
        else
        {
            Visit([body], context);
        }

        foreach (var name in _locals)
        {
            var inner = _variables.Values;
            _variables.Values = outer.TryGetValue(name, out var value) ? inner.SetItem(name, value) : inner.Remove(name);
        }

        _locals = outerLocals;
    }

    private void InSubshell(Action visit)
    {
        var outer = (_variables.Values, _exitsOnError, _isInSubshell);
        (_exitsOnError, _isInSubshell) = (false, true);
        visit();
        (_variables.Values, _exitsOnError, _isInSubshell) = outer;
    }

    private string Substitute(string script, ScriptCommand context)
    {
        var nodes = Parse(script, context);
        var first = _commands.Count;
        InSubshell(() => Visit(nodes, IgnoreStatus(context) with { Words = ["sh"], IsAuxiliary = true }));
        if (nodes is not [Simple simple] || _commands.Count != first + 1 || simple.Outputs.Count > 0)
        {
            return UnknownValue.Computed;
        }

        var command = _commands[first];
        if (command.Words is ["seq", ..])
        {
            return new BraceExpander(_limits).Sequence(command.Words.Skip(1)) ?? UnknownValue.Computed;
        }

        _commands[first] = command with { AssumedOutput = _outputOf(command) };
        return _commands[first].AssumedOutput ?? UnknownValue.Computed;
    }

    private List<ShellNode> Parse(string script, ScriptCommand context)
    {
        _limits.Line = context.Line;
        return new ShellParser(script, _limits).Parse();
    }

    private WordExpander CreateExpander(ScriptCommand context) => new(_variables, _limits, script => Substitute(script, context));

    private string[] Expand(IEnumerable<string> words, ScriptCommand context) =>
        [.. words.SelectMany(new BraceExpander(_limits).Expand).SelectMany(word => CreateExpander(context).Expand(word))];

    private void Add(ScriptCommand command)
    {
        _limits.Spend(command.Text);
        _commands.Add(command with { RemoteHost = command.RemoteHost ?? _loginHost });
        if (++_count > MaxCommands)
        {
            throw new ModuleCallException(-Commands.Errno.Invalid, $"the script has more than {MaxCommands} commands; split it");
        }
    }
}
