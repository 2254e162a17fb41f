using System.Collections.Immutable;
using MgrPlatform.Wire.Maps.Mgr;

namespace MgrPlatform.Commands;

/// <summary>A command as its owner declared it.</summary>
/// <param name="Signature">Ceph's declaration: <c>fs status name=fs,type=CephString,req=false</c>.</param>
/// <param name="Description">Its help, one sentence.</param>
/// <param name="Permission">What the caller needs: <c>r</c>, <c>w</c>, <c>rw</c> or with <c>x</c>.</param>
/// <param name="Poll">Ceph's CLI repeats the command automatically (<c>--period</c>).</param>
public sealed record CommandDeclaration(string Signature, string Description, string Permission, bool Poll = false)
{
    /// <summary>
    /// The service name that caps use for this command, such as <c>osd</c>. It is <c>mgr</c> for every module's command.
    /// </summary>
    public string Service { get; init; } = "mgr";

    public CommandFlags Flags { get; init; } = Poll ? CommandFlags.Poll : CommandFlags.None;

    public CommandTraits Traits { get; init; }

    /// <summary>The arguments that its module has marked as secret. Only the manager knows them.</summary>
    public ImmutableArray<string> SecretNames { get; init; } = [];

    /// <summary>The arguments that its module has described. Only the manager knows them.</summary>
    public ImmutableArray<ArgumentHelp> ArgumentHelp { get; init; } = [];

    /// <summary>The command's prefix. It is available even if <see cref="CommandSignature"/> would reject the signature.</summary>
    public string Prefix => string.Join(' ', Parts.Where(static part => !part.Contains('=', StringComparison.Ordinal)));

    /// <summary>The prefix words and the argument declarations, unparsed.</summary>
    internal IEnumerable<string> Parts => Signature.Split(' ', StringSplitOptions.RemoveEmptyEntries).Where(static part => part != "--");

    /// <summary>The arguments that caps may constrain: those of the signature, and the two that every command takes.</summary>
    public IEnumerable<(string Name, bool IsList)> DeclaredArguments()
    {
        const string nameAttribute = "name=";
        yield return ("prefix", false);
        yield return ("format", false);
        foreach (var attributes in Parts.Select(static part => part.Split(',')))
        {
            if (attributes.FirstOrDefault(static one => one.StartsWith(nameAttribute, StringComparison.Ordinal)) is { } name)
            {
                yield return (name[nameAttribute.Length..], attributes.Contains("n=N"));
            }
        }
    }

    /// <summary>Whether the command has an argument with this name and this type, such as <c>CephBool</c>.</summary>
    internal bool Declares(string name, string type) =>
        Parts.Select(static part => part.Split(',')).Any(each => each.Contains("name=" + name) && each.Contains("type=" + type));

    /// <summary>Converts a command from a manager's beacon.</summary>
    public static CommandDeclaration From(MonCommand command) =>
        new(command.Signature, command.Help, command.Permissions) { Service = command.Module, Flags = (CommandFlags)command.Flags };

    /// <summary>Converts this command for the monitors, with the flag that directs clients to the manager.</summary>
    public MonCommand ToManagerCommand() =>
        new(Signature, Description, Service, Permission, MonCommand.Everywhere, (MonCommandFlags)(Flags | CommandFlags.Manager));
}
