using System.Collections.Immutable;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>Checks a manifest's pages against the commands that the module declares when it loads.</summary>
internal static class PageRules
{
    private const string Undeclared = "the module does not declare";

    /// <returns>Why a page does not fit the commands, or null.</returns>
    public static string? FindMismatch(ImmutableArray<PluginPage> pages, ImmutableArray<CommandDeclaration> commands)
    {
        foreach (var page in pages)
        {
            if (FindMismatches(page, commands).FirstOrDefault() is { } mismatch)
            {
                return $"the page '{page.Title}' in {PluginManifest.FileName} {mismatch}";
            }
        }

        return null;
    }

    /// <summary>The rest of such a page works, so this does not fail the load.</summary>
    public static IEnumerable<string> FindUnknownMetrics(ImmutableArray<PluginPage> pages, IEnumerable<string> metrics) =>
        from page in pages
        from metric in page.Sections.Select(static section => section.Metric).Where(static name => name.Length > 0).Except(metrics)
        select $"the page '{page.Title}' in {PluginManifest.FileName} shows the metric '{metric}', which {Undeclared}";

    private static IEnumerable<string> FindMismatches(PluginPage page, ImmutableArray<CommandDeclaration> commands)
    {
        HashSet<string> argumentNames = [];
        foreach (var section in page.Sections.Where(static section => section.Command.Length > 0))
        {
            var declared = Find(section.Command);
            argumentNames.UnionWith(declared is null ? [] : ArgumentsOf(declared).Select(static argument => argument.Name));
            if ((declared is null ? Undeclared : FindSectionMismatch(page, section, declared)) is { } mismatch)
            {
                yield return $"shows the command '{section.Command}', which {mismatch}";
            }
        }

        foreach (var input in page.Inputs.Except(argumentNames))
        {
            yield return $"has the input '{input}', which is not an argument of any of its commands";
        }

        foreach (var argument in page.Arguments)
        {
            if (!argumentNames.Contains(argument.Name))
            {
                yield return $"has '{argument.Name}' in 'arguments', which is not an argument of any of its commands";
            }

            if (argument.ChoicesCommand.Length > 0 && FindChoicesMismatch(Find(argument.ChoicesCommand)) is { } mismatch)
            {
                yield return $"takes choices from the command '{argument.ChoicesCommand}', which {mismatch}";
            }
        }

        foreach (var action in page.Sections.SelectMany(static section => section.Actions))
        {
            if (action.Input.Length > 0 && !page.Inputs.Contains(action.Input))
            {
                yield return $"has an action that sets '{action.Input}', which is not in 'inputs'";
            }

            if (action.Command.Length > 0 && FindActionMismatch(Find(action.Command)) is { } mismatch)
            {
                yield return $"has an action with the command '{action.Command}', which {mismatch}";
            }
        }

        CommandDeclaration? Find(string prefix) => commands.FirstOrDefault(command => command.Prefix == prefix);
    }

    // The console runs this command without asking the user.
    private static string? FindChoicesMismatch(CommandDeclaration? command) => command switch
    {
        null => Undeclared,
        { Permission: not "r" } => "must have the permission 'r'",
        _ => ArgumentsOf(command).Any(static argument => argument.IsRequired) ? "must have no required argument" : null,
    };

    private static string? FindActionMismatch(CommandDeclaration? command) => command switch
    {
        null => Undeclared,
        { SecretNames: [var secret, ..] } => $"has the secret argument '{secret}'; ask for it in a form",
        _ => null,
    };

    private static string? FindSectionMismatch(PluginPage page, PageSection section, CommandDeclaration command)
    {
        if (section.IsPolled && command.Permission != "r")
        {
            return $"needs the permission '{command.Permission}'; except in a form, a page can show only a command with 'r'";
        }

        var arguments = ArgumentsOf(command);
        var named = section.Arguments.Keys.Concat(section.Fields);
        if (named.Except(arguments.Select(static argument => argument.Name)).FirstOrDefault() is { } unknown)
        {
            return $"has no argument '{unknown}'";
        }

        var given = page.Inputs.Concat(section.Arguments.Keys).ToList();
        if (command.SecretNames.FirstOrDefault(given.Contains) is { } secret)
        {
            return $"has the secret argument '{secret}'; 'inputs' and 'args' appear in URLs, so ask for it in a form";
        }

        var missing = arguments.FirstOrDefault(argument => argument.IsRequired && !given.Contains(argument.Name));
        return section.IsPolled && missing is not null
            ? $"requires the argument '{missing.Name}'; make it optional, or add it to 'inputs' or 'args'"
            : null;
    }

    private static ImmutableArray<ArgumentDeclaration> ArgumentsOf(CommandDeclaration command) =>
        CommandSignature.TryParse(command.Signature, out var signature, out _) ? signature!.Arguments : [];
}
