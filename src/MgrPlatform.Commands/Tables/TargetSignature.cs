namespace MgrPlatform.Commands;

/// <summary>Completes what a running target declares for a command with what mgrp knows about that command.</summary>
public static class TargetSignature
{
    /// <param name="described">The target's commands.</param>
    /// <param name="known">The built-in signature, which is the result if the target does not declare the command.</param>
    /// <param name="addsRequirements">Whether the target can require an argument that <paramref name="known"/> does not.</param>
    public static CommandSignature? Find(
        CommandTable? described, string prefix, CommandSignature? known, ArgumentExceptions exceptions, bool addsRequirements)
    {
        if (described?.Find(prefix) is not { } first || first.Flags.HasFlag(CommandFlags.Obsolete))
        {
            return known;
        }

        // Ceph declares a few prefixes several times, with different arguments.
        var forms = described.Entries.Where(entry => entry.Prefix == prefix).ToList();
        if (forms is [{ Signature.Arguments: [] }] && known is not null)
        {
            return known; // Simulated daemons declare no arguments, and a test must not pass with less than Ceph needs.
        }

        var builtIn = known?.Arguments ?? [];
        var declared = forms.SelectMany(static form => form.Signature.Arguments).GroupBy(static argument => argument.Name).Select(Merge);

        // A daemon may read an argument that it does not declare, and then needs the right JSON type.
        var undeclared = builtIn.Select(static argument => argument with { IsRequired = false, IsPositional = false });
        return new CommandSignature(first.Signature.Words, [.. declared.UnionBy(undeclared, static argument => argument.Name)]);

        ArgumentDeclaration Merge(IGrouping<string, ArgumentDeclaration> versions)
        {
            var usual = builtIn.FirstOrDefault(argument => argument.Name == versions.Key);
            if (usual is not null && exceptions.Input.Contains(usual.Name))
            {
                return usual; // A declaration cannot express that an argument is required unless there is input.
            }

            var mayBecomeRequired = versions.Count() == forms.Count && (addsRequirements || exceptions.NotNull.Contains(versions.Key));
            var isRequired = versions.All(static version => version.IsRequired) && (usual is { IsRequired: true } || mayBecomeRequired);
            return Widen(versions.Aggregate(Widen), usual) with { IsRequired = isRequired };
        }
    }

    /// <summary>Daemons accept choices that they do not declare, such as <c>pg_num_actual</c>, and refuse those that they lack.</summary>
    private static ArgumentDeclaration Widen(ArgumentDeclaration declared, ArgumentDeclaration? other)
    {
        if (other is { IsChoiceFlag: true } && declared.Type == ArgumentType.Bool)
        {
            return other; // Every release accepts the older form, and recordings have it.
        }

        return other is null || other.Type != declared.Type ? declared : declared with
        {
            Choices = [.. declared.Choices.Union(other.Choices)],
            GoodCharacters = Wider(declared.GoodCharacters, other.GoodCharacters),
        };
    }

    /// <summary>Releases differ by characters that were appended to the pattern. Null allows all.</summary>
    private static GoodCharacters? Wider(GoodCharacters? declared, GoodCharacters? other) =>
        other is null || other.Pattern.Length > declared?.Pattern.Length ? other : declared;
}
