global using Daybook;
global using Daybook.AspNetCore;
global using Daybook.BookKeeper;
global using Daybook.Dashboard;
global using Daybook.Hosting;
global using Daybook.Orleans;
