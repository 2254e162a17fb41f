using MgrPlatform.PluginSdk;

/// <summary>Routes that do no work of their own. See ../../Routes/routes.py.</summary>
public sealed class Items : MgrModule
{
    private readonly byte[] _file = new byte[1 << 20];

    public Items() => Random.Shared.NextBytes(_file);

    [ModuleRoute("GET", "/items/{id}")]
    public Item Read(string id) => new(id, 1024);

    [ModuleRoute("POST", "/items")]
    public Item Create(Item item) => item;

    [ModuleRoute("GET", "/file")]
    public byte[] ReadFile() => _file;
}

public sealed record Item(string Name, long Size);
