using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;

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

    [ModuleRoute("GET", "/stream")]
    public IResult Download() => Results.Stream(async body =>
    {
        for (var part = 0; part < 4096; part++)
        {
            await body.WriteAsync(_file.AsMemory(0, 256 << 10));
        }
    });

    [ModuleRoute("PUT", "/stream", MaxBodyBytes = 1 << 30)]
    public async Task<long> UploadAsync(Stream body)
    {
        var (buffer, total) = (new byte[256 << 10], 0L);
        for (int length; (length = await body.ReadAsync(buffer)) > 0;)
        {
            total += length;
        }

        return total;
    }
}

public sealed record Item(string Name, long Size);
