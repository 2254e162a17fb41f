using System.Collections.Immutable;

namespace MgrPlatform.Commands;

/// <summary>
/// How help writes a command. Almost any argument can be given by position or by name. Ceph's commands keep their documented
/// positional form, and a command with <see cref="ArgumentHelp"/> shows its optional arguments as options.
/// </summary>
internal sealed class CommandSyntax(CommandEntry entry)
{
    /// <summary>Such as <c>webhook add &lt;name&gt; &lt;url&gt; [options]</c>.</summary>
    public string Usage
    {
        get
        {
            if (!HasHelp)
            {
                return entry.Signature.Usage;
            }

            var shown = Arguments.Where(argument => argument.IsRequired || !IsOption(argument))
                .Select(argument => argument.IsRequired ? Label(argument) : $"[{Label(argument)}]").ToList();
            return string.Join(' ', shown.Prepend(entry.Prefix)) + (shown.Count < Arguments.Length ? " [options]" : "");
        }
    }

    private ImmutableArray<ArgumentDeclaration> Arguments => entry.Signature.Arguments;

    private bool HasHelp => !entry.Declaration.ArgumentHelp.IsEmpty;

    public ArgumentHelp? HelpOf(ArgumentDeclaration argument) =>
        entry.Declaration.ArgumentHelp.FirstOrDefault(help => help.Name == argument.Name);

    public string Label(ArgumentDeclaration argument)
    {
        if (!IsOption(argument))
        {
            return argument.IsList ? $"<{argument.Name}>..." : $"<{argument.Name}>";
        }

        return argument.Option + argument switch
        {
            { Type: ArgumentType.Bool } => "",
            { IsList: true } => " <a,b,...>",
            { Type: ArgumentType.Int or ArgumentType.Float } => " <n>",
            _ => " <value>",
        };
    }

    /// <summary>The words of one command line with the required arguments, and of one more for each optional argument's example.</summary>
    public IEnumerable<string[]> Examples()
    {
        var required = Arguments.Where(static argument => argument.IsRequired).Select(ExampleOf).ToList();
        if (required.Exists(static words => words.Length == 0))
        {
            return [];
        }

        string[] shortest = [.. entry.Signature.Words, .. required.SelectMany(static words => words)];
        var longer = Arguments.Where(static argument => !argument.IsRequired).Select(ExampleOf)
            .Where(static words => words.Length > 0)
            .Select(string[] (words) => [.. shortest, .. words]);
        return required.Count > 0 ? longer.Prepend(shortest) : longer;
    }

    private string[] ExampleOf(ArgumentDeclaration argument)
    {
        var values = HelpOf(argument)?.ExampleValues(argument) ?? [];
        return values switch
        {
            _ when values.Length == 0 || !IsOption(argument) => values,
            ["true"] when argument.Type == ArgumentType.Bool => [argument.Option],
            [var value] when argument.Type == ArgumentType.Bool => [$"{argument.Option}={value}"],
            _ => [argument.Option, string.Join(',', values)],
        };
    }

    private bool IsOption(ArgumentDeclaration argument)
    {
        if (argument.Type == ArgumentType.Bool || !argument.IsPositional)
        {
            return true;
        }

        if (argument.IsRequired || !HasHelp)
        {
            return false;
        }

        // An optional argument stays positional if it is the command's subject: 'fs status [<fs>]', 'preview [<words>...]'.
        var isOnlyValue = Arguments.Count(static other => other.Type != ArgumentType.Bool) == 1;
        return !(argument.Name == Arguments[0].Name && (argument.IsList || isOnlyValue));
    }
}
