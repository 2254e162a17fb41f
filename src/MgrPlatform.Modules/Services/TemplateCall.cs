using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Services;

/// <summary>The call <c>render</c>. A module's templates take turns, so that an endless one delays only that module.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore that nobody asks for its handle holds nothing.")]
internal sealed class TemplateCall
{
    private const long MostBytes = 128 << 20;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private readonly SemaphoreSlim _turn = new(1);

    public async Task<Action<Utf8JsonWriter>> RenderAsync(JsonElement parameters, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            parameters.TryGetProperty("values", out var values);
            var text = await ScribanTemplate.RenderAsync(CallParameters.Text(parameters, "template"), values, Patience, MostBytes);
            return writer => writer.WriteString("text", Encoding.UTF8.GetBytes(text)); // It may have cut a character in two.
        }
        catch (CommandException error)
        {
            throw new PluginSdk.ModuleCallException(-error.Errno, CallParameters.Cut(error.Message));
        }
        finally
        {
            _turn.Release();
        }
    }
}
