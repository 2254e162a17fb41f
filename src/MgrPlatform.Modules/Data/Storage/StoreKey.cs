namespace MgrPlatform.Modules.Data.Storage;

/// <summary>A stored key or option of the form <c>mgr/OWNER/NAME</c>.</summary>
/// <param name="Owner">A module, or a part of the host. The host's parts begin with a dot, which a module's name cannot.</param>
/// <param name="Name">It can be empty and can contain slashes.</param>
public readonly record struct StoreKey(string Owner, string Name)
{
    public const string Root = "mgr/";

    public static string PrefixOf(string owner) => $"{Root}{owner}/";

    /// <summary>An operator can store any key, so a key of another form is not an error. It has no owner.</summary>
    public static bool TryParse(string text, out StoreKey key)
    {
        var slash = text.StartsWith(Root, StringComparison.Ordinal) ? text.IndexOf('/', Root.Length) : -1;
        var hasOwner = slash > Root.Length;
        key = hasOwner ? new StoreKey(text[Root.Length..slash], text[(slash + 1)..]) : default;
        return hasOwner;
    }

    public override string ToString() => Of(Owner, Name);

    internal static string Of(string owner, string name) => $"{Root}{owner}/{name}";
}
