using System.Collections.Immutable;
using System.Globalization;

namespace MgrPlatform.Commands;

/// <summary>One argument of a command, as its owner declared it.</summary>
public sealed record ArgumentDeclaration(string Name, ArgumentType Type)
{
    public bool IsRequired { get; init; } = true;

    /// <summary>If false, the argument can be given only as <c>--name value</c>.</summary>
    public bool IsPositional { get; init; } = true;

    /// <summary>The number of values (<c>n=2</c>). With <see cref="IsRepeated"/> it is 1, and is the minimum.</summary>
    public int Count { get; init; } = 1;

    /// <summary>Whether the argument takes a list of one or more values (<c>n=N</c>).</summary>
    public bool IsRepeated { get; init; }

    /// <summary>Limits of a <see cref="ArgumentType.Int"/> or <see cref="ArgumentType.Float"/>.</summary>
    public ArgumentRange? Range { get; init; }

    /// <summary>The allowed values of a <see cref="ArgumentType.Choices"/>.</summary>
    public ImmutableArray<string> Choices { get; init; } = [];

    /// <summary>The allowed characters of a <see cref="ArgumentType.String"/>; null allows all.</summary>
    public GoodCharacters? GoodCharacters { get; init; }

    /// <summary>The value is a list in the command map.</summary>
    public bool IsList => IsRepeated || Count > 1;

    /// <summary>As a usage line shows it: <c>[&lt;fs&gt;]</c>, <c>&lt;keep:int&gt;</c>, <c>none|upmap</c>.</summary>
    public string Usage
    {
        get
        {
            string text;
            if (Type == ArgumentType.Bool)
            {
                text = Option;
            }
            else if (IsPositional && !IsFormat)
            {
                text = Placeholder;
            }
            else
            {
                text = $"{Option} {Placeholder}";
            }

            text = IsList ? text + "..." : text;
            return IsRequired ? text : $"[{text}]";
        }
    }

    /// <summary>Returns the declaration's text, such as <c>name=fs,type=CephString,req=false</c>.</summary>
    public override string ToString()
    {
        List<string> fields = [$"name={Name}", $"type={ArgumentTypeNames.Name(Type)}"];
        AddField(fields, !Choices.IsEmpty, "strings", string.Join('|', Choices));
        AddField(fields, Range is not null, "range", Range?.ToString());
        AddField(fields, GoodCharacters is not null, "goodchars", GoodCharacters?.Pattern);
        AddField(fields, IsList, "n", IsRepeated ? "N" : Count.ToString(CultureInfo.InvariantCulture));
        AddField(fields, !IsRequired, "req", "false");
        AddField(fields, !IsPositional, "positional", "false");
        return string.Join(',', fields);
    }

    private static void AddField(List<string> fields, bool isSet, string name, string? value)
    {
        if (isSet)
        {
            fields.Add($"{name}={value}");
        }
    }

    /// <summary>16.2 declares some flags as a choice with the single value <c>--NAME</c>. Later releases still accept that.</summary>
    internal bool IsChoiceFlag => Choices is [var word] && ArgumentJson.IsOptionWord(this, word);

    private bool IsFormat => Name == "format" && Type == ArgumentType.Choices;

    internal string Option => "--" + Name.Replace('_', '-');

    private string Placeholder => Type switch
    {
        ArgumentType.Choices when IsFormat => $"{{{string.Join('|', Choices)}}}",
        ArgumentType.Choices => string.Join('|', Choices),
        ArgumentType.OsdName => "<id|osd.id>",
        ArgumentType.Name => "<type.id>",
        ArgumentType.Int => $"<{Name}:int>",
        ArgumentType.Float => $"<{Name}:float>",
        _ => $"<{Name}>",
    };
}
