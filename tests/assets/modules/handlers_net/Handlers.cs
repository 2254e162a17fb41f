using MgrPlatform.PluginSdk;

/// <summary>Every kind of handler does what the store's key "case" names. See HandlerContractTests.</summary>
[NotifyTypes("osd_map")]
public sealed class Handlers : MgrModule
{
    private readonly HashSet<string> _stepped = [];

    [ModuleCommand("case", Permission = "r", Description = "Show the case")]
    public string Case() => Host.Store.Get("case") ?? "";

    [ModuleCommand("act", Permission = "r", Description = "Act as a command")]
    [ModuleRoute("GET", "/act")]
    [RemoteMethod(Name = "ask")]
    [Schedule(Name = "tick", Cron = "0 0 29 2 *", TimeoutSeconds = 4321)]
    public async Task<object?> ActAsync()
    {
        var name = Case();
        while (Case() == "hang")
        {
            await Task.Delay(10);
        }

        return name switch
        {
            "throw" => throw new InvalidOperationException("it broke"),
            "refuse" => throw new CommandException(ErrorCode.NotFound, "no such tenant"),
            "nothing" => null,
            "reply" => CommandReply.Success("hello", "a note"),
            "error" => CommandReply.Failure(ErrorCode.NotFound, "no such tenant"),
            "object" => new { up = true },
            "table" => Prices(),
            "total" => Summed(),
            "tables" => new ResultTables().Add("plain", Prices()).Add("summed", Summed()),
            "invalid" => ResultTable.Of([1]).Number("price", static row => row).WithTotal("price"),
            "findings" => new ResultFindings { Items = [new() { Severity = "info", Subject = "osd.1", Text = "is old" }] },
            _ => "hello",
        };
    }

    [ModuleRoute("POST", "/echo")]
    public string Echo(RouteRequest request) => request.Text;

    [ModuleCommand("begin", Description = "Start the job")]
    public Task BeginAsync(string key, CancellationToken cancellationToken) =>
        Host.Jobs.StartAsync("walk", key, null, null, cancellationToken);

    [Job]
    public async Task<JobStep> WalkAsync(Job job)
    {
        if (job.Key == "error")
        {
            return JobStep.Blocked("no such tenant");
        }

        if (_stepped.Add(job.Key)) // A retry must not count as a failure of a later case.
        {
            await ActAsync();
        }

        return JobStep.Done("hello");
    }

    protected override Task NotifyAsync(ModuleNotification notification, CancellationToken cancellationToken) => ActAsync();

    protected override Task ConfigChangedAsync(CancellationToken cancellationToken) => ActAsync();

    private static ResultTable<(string Name, double Price)> Prices() => ResultTable
        .Of([(Name: "a", Price: 12.5), (Name: "b", Price: 2.675)])
        .Text("name", static row => row.Name)
        .Number("price", static row => row.Price);

    private static ResultTable Summed() => Prices().WithTitle("Prices").WithDecimals("price", 2).WithTotal("price");
}
