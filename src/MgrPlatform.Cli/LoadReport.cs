using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;

namespace MgrPlatform.Cli;

/// <summary>Reports a <see cref="LoadResult"/> in the same words for every subcommand.</summary>
internal static class LoadReport
{
    public static CommandLineException Failure(string module, string problem) =>
        new($"module {module} does not load: {problem}", ExitCode.Failure);

    /// <exception cref="CommandLineException">The module does not run.</exception>
    public static void Require(string module, LoadResult result)
    {
        if (result.Problem is { } problem)
        {
            throw Failure(module, problem);
        }
    }

    /// <summary>Writes the notes and the errors to stderr.</summary>
    public static void Print(string module, LoadResult result)
    {
        var lines = result.Notes.Select(static note => $"warning: {note}").Concat(result.Errors.Select(static error => $"error: {error}"));
        foreach (var line in lines)
        {
            Console.Error.WriteLine($"mgrp: {module}: {ControlCharacters.Replace(line)}");
        }
    }
}
