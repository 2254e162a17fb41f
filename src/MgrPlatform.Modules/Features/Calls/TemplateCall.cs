using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Features.Calls;

/// <summary>The call <c>render</c>. A module's templates take turns, so that an endless one delays only that module.</summary>
internal sealed class TemplateCall : IHostFeature
{
    private const long MaxBytes = 128 << 20;

    private static readonly TimeSpan RenderTimeout = TimeSpan.FromSeconds(2);

    private readonly ConditionalWeakTable<ModuleCalls, SemaphoreSlim> _turns = [];

    public void Register(FeatureRegistry registry) => registry.Calls.Add("render", CallEffect.Read, Needs.Nothing, RenderAsync);

    private async Task<Action<Utf8JsonWriter>?> RenderAsync(ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken)
    {
        var turn = _turns.GetValue(caller, static _ => new SemaphoreSlim(1));
        await turn.WaitAsync(cancellationToken);
        try
        {
            parameters.TryGetProperty("values", out var values);
            var text = await ScribanTemplate.RenderAsync(CallParameters.Text(parameters, "template"), values, RenderTimeout, MaxBytes);
            return writer => writer.WriteString("text", Encoding.UTF8.GetBytes(text)); // It may have cut a character in two.
        }
        catch (CommandException error)
        {
            throw new PluginSdk.ModuleCallException(-error.Errno, CallParameters.Cut(error.Message));
        }
        finally
        {
            turn.Release();
        }
    }
}
