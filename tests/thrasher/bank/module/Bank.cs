using System.Text.Json;
using MgrPlatform.PluginSdk;

/// <summary>The .NET bank. See ../banks.py.</summary>
public sealed class Bank : MgrModule
{
    [ModuleCommand("bank_dotnet transfer", Description = "Move an amount between two accounts, once for each ID")]
    public Task<string> TransferAsync(string transfer, string source, string destination, int amount, bool plain, CancellationToken ct)
    {
        return plain ? MoveAsync(Host.Store) : Host.Store.TransactAsync(MoveAsync, ct);

        async Task<string> MoveAsync(ModuleStore store)
        {
            if (store.Get($"transfer/{transfer}") is not null)
            {
                return "repeated";
            }

            await store.SetJsonAsync(source, store.GetJson<int>(source) - amount, ct);
            await store.SetAsync($"transfer/{transfer}", $"{source} {destination} {amount}", ct);
            await store.SetJsonAsync(destination, store.GetJson<int>(destination) + amount, ct);
            return "stored";
        }
    }

    [ModuleCommand("bank_dotnet list", Description = "Read the accounts in one listing")]
    public string List() => JsonSerializer.Serialize(Host.Store.WithPrefix("account/").Values);

    [ModuleCommand("bank_dotnet read", Description = "Read the accounts one by one in a transaction")]
    public Task<string> ReadAsync(CancellationToken ct) => Host.Store.TransactAsync(
        store => Task.FromResult(JsonSerializer.Serialize(store.WithPrefix("account/").Keys.Select(store.Get))), ct);
}
