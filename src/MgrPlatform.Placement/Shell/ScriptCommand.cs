using MgrPlatform.Contract;

namespace MgrPlatform.Placement.Shell;

/// <summary>One command of a script, after its loops and variables have been expanded.</summary>
/// <param name="Words">The program and its arguments, without wrappers. They can contain an <see cref="UnknownValue"/>.</param>
internal sealed record ScriptCommand(int Line, string Text, IReadOnlyList<string> Words)
{
    /// <summary>The command that the request has in place of a script. It has no words.</summary>
    public AssessedCommand? Given { get; init; }

    /// <summary>The host that <c>ssh</c> runs it on.</summary>
    public string? RemoteHost { get; init; }

    public string? PromptHost { get; init; }

    /// <summary>Why it cannot be read; null if it can.</summary>
    public string? Gap { get; init; }

    /// <summary>It is unknown whether it runs.</summary>
    public bool IsConditional { get; init; }

    /// <summary>It filters output or computes a word, so it needs no step unless it changes something.</summary>
    public bool IsAuxiliary { get; init; }

    /// <summary>The words are those of a comment.</summary>
    public bool IsComment { get; init; }

    /// <summary>The output that was substituted for it.</summary>
    public string? AssumedOutput { get; init; }

    /// <summary>Its exit code is that of a loop's test, or of one part of that pipeline.</summary>
    public bool IsLoopTest { get; init; }

    /// <summary>The script exits if it fails.</summary>
    public bool ExitsOnFailure { get; init; }

    /// <summary>The guards that must have succeeded for it to run, as with <c>&amp;&amp;</c>.</summary>
    public IReadOnlyList<ScriptGuard> Requires { get; init; } = [];

    /// <summary>Such as <c>reboot node-3</c>, which describes a change and is no real command.</summary>
    public bool IsShortForm => RemoteHost is null && Words is ["reboot" or "stop" or "start" or "restart" or "remove", _, ..];

    public ScriptLoop? Loop { get; init; }

    public ScriptGuard? Guard { get; init; }
}

/// <summary>A <c>while</c> or <c>until</c> loop.</summary>
/// <param name="Commands">Those of its condition and of its body, once each.</param>
/// <param name="Test">The pipeline whose success is the only way out of the loop; empty if there is no such pipeline.</param>
internal sealed record ScriptLoop(IReadOnlyList<ScriptCommand> Commands, IReadOnlyList<ScriptCommand> Test);

/// <summary><c>mgrp guard CHANGE -- COMMAND</c>. Either part can expand to several commands.</summary>
internal sealed record ScriptGuard(IReadOnlyList<ScriptCommand> Change, IReadOnlyList<ScriptCommand> Commands, List<ScriptCommand> BootId);
