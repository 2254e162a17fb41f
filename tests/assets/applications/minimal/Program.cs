Application.Build(WebApplication.CreateBuilder(args)).Run();
